load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(
    name = "testing",
    testonly = True,
    level = 0,
    deps = [
        "//coord/base",
        "//coord/host",
        "//coord/replica",
        "//coord/storage",
        "//coord/storage/testing",
    ],
)
