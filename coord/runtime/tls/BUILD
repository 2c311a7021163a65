load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "tls",
    alone = ["certificate_watcher.cc"],
    level = 1,
    deps = [
        "//coord/base",
        "//coord/runtime",
        "@openssl//:ssl",
    ],
)

folder_tests(deps = [
    ":tls",
    "//coord/runtime/tls/testing",
])
