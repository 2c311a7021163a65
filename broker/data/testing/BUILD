load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(
    name = "testing",
    testonly = True,
    level = 1,
    deps = [
        "//broker/data",
        "//broker/error",
        "//broker/image",
        "//coord/base",
        "//coord/runtime",
        "//coord/runtime:file_system",
    ],
)
