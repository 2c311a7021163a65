load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

# See coord/base/server_guard.h.
GUARDED = [
    "reads.cc",
    "tree.cc",
    "txn/request_checker.cc",
    "watches.cc",
]

exports_files(GUARDED)

folder_library(
    name = "tree",
    alone = ["txn/outstanding.cc"],
    apart = [GUARDED],
    clang_level = 1,
    deps = ["//coord/base"],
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
