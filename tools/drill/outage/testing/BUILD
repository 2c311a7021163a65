load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(
    name = "testing",
    testonly = True,
    level = 1,
    deps = [
        "//tools/drill",
        "//tools/drill/outage",
    ],
)
