load("//tools/build_rules:defs.bzl", "script_test")

script_test(
    name = "scripts_test",
    size = "small",
    arguments = [],
    data = [
        "//:.devcontainer/Dockerfile",
        "//:.gitattributes",
        "//tools:scripts",
    ],
)
