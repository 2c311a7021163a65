load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(
    name = "testing",
    testonly = True,
    level = 0,
    deps = [
        "//coord/base",
        "//coord/client",
        "//coord/tree",
    ],
)
