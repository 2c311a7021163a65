load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "client",
    testonly = True,
    data = ["//coord/server:coordd"],
    level = 0,
    deps = [
        "//coord/base",
        "//coord/client",
        "//coord/server/testing",
        "//tools/cluster:process",
        "@com_google_googletest//:gtest",
    ],
)

folder_tests(
    size = "large",
    separate = ["fork_test.cc"],
    shard_count = 4,
    deps = [
        ":client",
        "//broker/processor",
        "//broker/server/testing",
        "//coord/client/recipes",
        "//tests/support",
    ],
)
