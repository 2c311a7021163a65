load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(
    name = "testing",
    testonly = True,
    level = 1,
    deps = [
        "//coord/base",
        "//tools/cluster:process",
    ],
)
