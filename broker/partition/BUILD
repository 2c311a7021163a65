load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "partition",
    wrapped = True,
    deps = [
        "//broker/error",
        "//broker/image",
        "//broker/log",
        "//broker/record",
        "//coord/base",
    ],
)

folder_tests(
    deps = [":partition"],
)
