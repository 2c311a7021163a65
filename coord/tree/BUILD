load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "tree",
    alone = [
        "digest.cc",
        "reads.cc",
        "tree.cc",
        "txn/outstanding.cc",
        "watches.cc",
    ],
    deps = [
        "//coord/base",
        "@com_github_cyan4973_xxhash//:xxhash",
    ],
)

folder_tests(
    optimised = ["model_test.cc"],
    separate = ["reads_test.cc"],
    deps = [
        ":tree",
        "//coord/tree/testing",
        "//tests/support",
    ],
)
