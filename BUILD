exports_files([
    ".clang-format",
    "CHANGELOG.md",
    "LICENSE",
    "README.md",
])
