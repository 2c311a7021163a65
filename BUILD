exports_files([
    ".clang-format",
    ".devcontainer/Dockerfile",
    ".gitattributes",
    "CHANGELOG.md",
    "LICENSE",
    "README.md",
])
