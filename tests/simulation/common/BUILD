load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "common",
    testonly = True,
    level = 1,
    deps = [
        "//coord/base",
        "//coord/server:ordered_start",
    ],
)

folder_tests(
    deps = [":common"],
)
