load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "common",
    apart = [
        [
            "table.cc",
            "terminal_filter.cc",
        ],
    ],
    level = 1,
    deps = [
        "//coord/base",
        "//coord/client",
        "//coord/runtime",
        "//coord/runtime:hex",
        "//coord/runtime/tls",
        "//coord/tree",
    ],
)

folder_tests(
    separate = ["pipe_reader_test.cc"],
    deps = [":common"],
)
