load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(
    name = "testing",
    testonly = True,
    deps = [
        "//coord/replica/testing",
        "//coord/zookeeper/protocol",
    ],
)
