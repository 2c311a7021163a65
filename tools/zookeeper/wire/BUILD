load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "wire",
    deps = ["//coord/zookeeper/protocol"],
)

folder_tests(
    deps = [":wire"],
)
