load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "worker",
    level = 1,
    deps = [
        "//broker/client",
        "//broker/dlq",
        "//broker/error",
        "//broker/processor",
        "//coord/base",
        "//coord/client",
        "//coord/runtime",
        "//tools/common",
        "//tools/guard",
        "@com_github_cyan4973_xxhash//:xxhash",
    ],
)

folder_tests(
    deps = [
        ":worker",
        "//broker/client/testing",
    ],
)
