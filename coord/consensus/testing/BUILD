load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(
    name = "testing",
    testonly = True,
    level = 1,
    deps = [
        "//coord/base",
        "//coord/consensus",
    ],
)

folder_library(
    name = "testing_mutable",
    testonly = True,
    level = 1,
    deps = [
        "//coord/base",
        "//coord/consensus:consensus_mutable",
    ],
)
