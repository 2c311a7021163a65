load("//tools/build_rules:defs.bzl", "benchmarks", "folder_library", "folder_tests")

folder_library(
    name = "storage",
    wrapped = True,
    deps = [
        "//coord/base",
        "//coord/runtime:file_system",
    ],
)

folder_tests(
    deps = [
        ":storage",
        "//coord/storage/testing",
        "//tests/support",
    ],
)

benchmarks(
    deps = [
        ":storage",
        "//coord/base",
        "//coord/runtime",
        "//coord/runtime:file_system",
    ],
)

exports_files(["FORMAT.md"])
