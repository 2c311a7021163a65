load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(
    name = "shell",
    grpc = True,
    level = 1,
    deps = [
        "//coord/base",
        "//coord/client",
        "//coord/runtime",
        "//coord/tree",
        "//tools/common",
        "//tools/quorate:context",
        "//tools/quorate/verbs",
        "@libedit",
    ],
)
