load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "record",
    aliases = [
        "gap",
        "record_batch",
    ],
    deps = ["//coord/base"],
)

folder_tests(
    deps = [":record"],
)
