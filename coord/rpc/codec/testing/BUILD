load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(
    name = "testing",
    testonly = True,
    grpc = True,
    level = 0,
    deps = [
        "//coord/base",
        "//coord/consensus",
        "//coord/replica",
        "//coord/rpc/codec",
        "//coord/tree",
    ],
)
