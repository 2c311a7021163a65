exports_files([
    ".clang-format",
    ".devcontainer/Dockerfile",
    "CHANGELOG.md",
    "LICENSE",
    "README.md",
])
