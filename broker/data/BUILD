load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "data",
    deps = [
        "//broker/error",
        "//broker/image",
        "//broker/log",
        "//broker/partition",
        "//broker/record",
        "//coord/base",
        "//coord/runtime",
        "//coord/runtime:file_system",
    ],
)

folder_tests(
    separate = [
        "data_plane_disk_test.cc",
        "replica_descriptors_test.cc",
    ],
    deps = [
        ":data",
        "//broker/data/testing",
        "//coord/storage/testing",
        "//tests/support",
    ],
)
