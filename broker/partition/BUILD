load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "partition",
    alone = [
        "partition_replica.cc",
        "producer_table.cc",
    ],
    deps = [
        "//broker/error",
        "//broker/image",
        "//broker/log",
        "//broker/record",
        "//coord/base",
    ],
)

folder_tests(
    deps = [":partition"],
)
