load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "links",
    testonly = True,
    level = 0,
    deps = [
        "//coord/base",
        "//coord/runtime",
        "//tools/cluster",
        "//tools/cluster:process",
        "//tools/common",
        "@com_google_googletest//:gtest",
    ],
)

folder_tests(
    separate = ["namespace_links_test.cc"],
    deps = [
        ":links",
        "//tests/support",
    ],
)
