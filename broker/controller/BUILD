load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "controller",
    level = 1,
    deps = [
        "//broker/error",
        "//broker/image",
        "//coord/base",
        "//coord/client",
        "//coord/credential",
        "//coord/runtime",
        "//coord/runtime:file_system",
    ],
)

folder_tests(
    optimised = ["planner_random_test.cc"],
    separate = ["ensemble_test.cc"],
    deps = [
        ":controller",
        "//broker/controller/testing",
        "//broker/data/testing",
        "//coord/storage/testing",
        "//tests/end_to_end/client",
        "//tests/support",
    ],
)
