load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "protocol",
    deps = [
        "//coord/base",
        "//coord/consensus",
        "//coord/replica",
        "//coord/tree",
        "@com_github_nemtrif_utfcpp//:utfcpp",
    ],
)

folder_tests(
    deps = [
        ":protocol",
        "//coord/zookeeper/protocol/testing",
    ],
)
