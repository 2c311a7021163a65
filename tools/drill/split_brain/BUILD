load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "split_brain",
    level = 1,
    deps = [
        "//tools/cluster",
        "//tools/common",
        "//tools/drill",
        "//tools/quorate:context",
        "@com_github_nlohmann_json//:json",
        "@org_apache_zookeeper//:zookeeper_mt",
    ],
)

folder_tests(
    deps = [
        ":split_brain",
        "//tools/common",
        "//tools/drill",
        "@com_github_nlohmann_json//:json",
    ],
)
