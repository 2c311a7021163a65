load("//tools/build_rules:defs.bzl", "benchmarks", "folder_library", "folder_tests")

folder_library(
    name = "replica",
    deps = [
        "//coord/base",
        "//coord/consensus",
        "//coord/storage",
        "//coord/tree",
        "@com_github_cyan4973_xxhash//:xxhash",
    ],
)

folder_tests(
    deps = [
        ":replica",
        "//coord/base",
        "//coord/consensus",
        "//coord/replica/testing",
        "//coord/runtime:file_system",
        "//coord/storage",
        "//coord/storage/testing",
        "//coord/tree",
        "//tests/support",
    ],
)

benchmarks(
    deps = [
        ":replica",
        "//coord/replica/testing",
        "//coord/tree",
    ],
)
