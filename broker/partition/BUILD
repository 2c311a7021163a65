load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

# See coord/base/server_guard.h.
GUARDED = [
    "partition_replica.cc",
    "producer_table.cc",
]

exports_files(GUARDED)

folder_library(
    name = "partition",
    apart = [GUARDED],
    deps = [
        "//broker/error",
        "//broker/image",
        "//broker/image:failover_guard",
        "//broker/log",
        "//broker/record",
        "//coord/base",
    ],
)

folder_tests(
    deps = [":partition"],
)
