load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "testing",
    testonly = True,
    level = 1,
    deps = [
        "//broker/controller",
        "//broker/error",
        "//broker/image",
        "//broker/log",
        "//broker/partition",
        "//broker/record",
        "//coord/base",
    ],
)

folder_tests(
    optimised = ["partition_random_test.cc"],
    deps = [
        ":testing",
        "//tests/support",
    ],
)
