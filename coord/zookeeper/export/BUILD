load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(
    name = "export",
    level = 1,
    deps = [
        "//coord/base",
        "//coord/runtime:file_system",
        "//coord/tree",
        "//coord/zookeeper/import",
        "//coord/zookeeper/protocol",
    ],
)
