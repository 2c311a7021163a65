load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "adopt",
    level = 1,
    deps = [
        "//broker/controller",
        "//broker/image",
        "//broker/log",
        "//broker/record",
        "//broker/server:directory",
        "//coord/base",
        "//coord/client",
        "//coord/runtime",
        "//coord/runtime:file_system",
    ],
)

folder_tests(
    deps = [":adopt"],
)
