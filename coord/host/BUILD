load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "host",
    apart = [
        [
            "disk/housekeeping_thread.cc",
            "unused_memory.cc",
        ],
    ],
    deps = [
        "//coord/base",
        "//coord/consensus",
        "//coord/replica",
        "//coord/runtime",
        "//coord/runtime:file_system",
        "//coord/storage",
        "//coord/tree",
    ],
)

folder_tests(
    deps = [
        ":host",
        "//coord/host/testing",
        "//coord/replica/testing",
    ],
)
