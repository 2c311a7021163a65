load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(
    name = "testing",
    testonly = True,
    level = 0,
    deps = [
        "//coord/base",
        "//coord/offline",
        "//coord/runtime:file_system",
        "//coord/storage/testing",
        "//coord/tree",
        "//coord/zookeeper/import",
        "//coord/zookeeper/protocol",
        "@com_github_google_snappy//:snappy",
        "@zlib",
    ],
)
