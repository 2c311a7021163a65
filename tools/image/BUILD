load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "image",
    level = 1,
    deps = [
        "//coord/base",
        "//coord/runtime",
        "//coord/runtime:file_system",
        "//coord/tree",
        "//coord/zookeeper/export",
        "//coord/zookeeper/import",
        "//tools/common",
        "//tools/zookeeper",
    ],
)

folder_tests(
    deps = [
        ":image",
        "//coord/runtime/tls",
    ],
)
