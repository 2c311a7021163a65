load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "split_brain",
    level = 0,
    deps = [
        "//coord/base",
        "//tools/cluster",
        "//tools/cluster:process",
        "//tools/common",
        "//tools/drill",
        "@org_apache_zookeeper//:zookeeper_mt",
    ],
)

folder_tests(
    deps = [":split_brain"],
)
