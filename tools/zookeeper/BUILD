load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "zookeeper",
    level = 1,
    deps = [
        "//coord/base",
        "//coord/client",
        "//coord/consensus",
        "//coord/offline",
        "//coord/replica",
        "//coord/runtime",
        "//coord/runtime:file_system",
        "//coord/runtime/tls",
        "//coord/storage",
        "//coord/tree",
        "//coord/zookeeper/export",
        "//coord/zookeeper/import",
        "//coord/zookeeper/protocol",
        "//tools/cluster:process",
        "//tools/common",
        "//tools/zookeeper/wire",
        "@com_github_nemtrif_utfcpp//:utfcpp",
        "@openssl//:crypto",
        "@openssl//:ssl",
    ],
)

folder_tests(
    deps = [":zookeeper"],
)
