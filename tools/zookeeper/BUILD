load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "zookeeper",
    level = 1,
    deps = [
        "//coord/base",
        "//coord/consensus",
        "//coord/offline",
        "//coord/runtime",
        "//coord/runtime:file_system",
        "//coord/runtime/tls",
        "//coord/tree",
        "//coord/zookeeper/export",
        "//coord/zookeeper/import",
        "//coord/zookeeper/protocol",
        "//tools/common",
        "@openssl//:crypto",
    ],
)

folder_tests(
    deps = [":zookeeper"],
)
