load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "log",
    alone = ["partition_log.cc"],
    deps = [
        "//broker/record",
        "//coord/base",
        "//coord/runtime",
        "//coord/runtime:file_system",
    ],
)

folder_tests(
    data = ["FORMAT.md"],
    optimised = ["partition_log_crash_test.cc"],
    deps = [
        ":log",
        "//coord/storage/testing",
        "//tests/support",
    ],
)
