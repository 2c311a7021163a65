load("//tools/build_rules:script_test.bzl", "script_test")

script_test(
    name = "scripts_test",
    size = "small",
    arguments = [],
    data = [
        "//:.devcontainer/Dockerfile",
        "//tools:scripts",
    ],
)
