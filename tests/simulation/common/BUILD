load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(
    name = "common",
    testonly = True,
    level = 1,
    deps = [
        "//coord/base",
        "//coord/server:ordered_start",
    ],
)

# It is part of //tests/simulation/core:test.
exports_files(["event_queue_test.cc"])
