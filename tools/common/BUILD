load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests", "library")

folder_library(
    name = "common",
    apart = [
        [
            "table.cc",
            "terminal_filter.cc",
        ],
    ],
    exclude = glob(["first_process.*"]),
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

library(
    name = "first_process",
    srcs = ["first_process.cc"],
    hdrs = ["first_process.h"],
)

PAGES = [
    "markup",
    "page",
    "printable",
    "time_chart",
]

# The part of :common that draws pages, for the scenario player, which must build
# without gRPC. A program depends on only one of the two.
library(
    name = "pages",
    testonly = True,
    srcs = [name + ".cc" for name in PAGES],
    hdrs = [name + ".h" for name in PAGES] + ["majority.h"],
    level = 0,
    deps = ["//coord/runtime"],
)

folder_tests(
    separate = ["pipe_reader_test.cc"],
    deps = [":common"],
)
