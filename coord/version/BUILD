load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(
    name = "version",
    deps = ["//coord/base"],
)
