load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(
    name = "testing",
    testonly = True,
    level = 1,
    deps = [
        "//broker/controller",
        "//broker/image",
        "//coord/base",
        "//coord/client",
        "//coord/runtime",
        "//tests/end_to_end/client",
    ],
)
