load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "offline",
    level = 1,
    deps = [
        "//coord/base",
        "//coord/consensus",
        "//coord/replica",
        "//coord/runtime:file_system",
        "//coord/storage",
        "//coord/tree",
    ],
)

folder_tests(
    deps = [
        ":offline",
        "//coord/storage/testing",
    ],
)
