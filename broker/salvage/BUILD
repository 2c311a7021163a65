load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(
    name = "salvage",
    level = 1,
    deps = [
        "//broker/client",
        "//broker/dlq",
        "//broker/log",
        "//broker/record",
        "//coord/base",
        "//coord/runtime:file_system",
    ],
)
