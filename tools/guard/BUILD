load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(
    name = "guard",
    level = 1,
    deps = [
        "//coord/runtime",
        "//coord/runtime:file_system",
        "//tools/common",
    ],
)
