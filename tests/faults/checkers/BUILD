load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "checkers",
    testonly = True,
    alone = ["membership.cc"],
    level = 1,
    deps = [
        "//coord/base",
        "//coord/client",
        "@com_github_nlohmann_json//:json",
    ],
)

folder_tests(
    optimised = ["registers_random_test.cc"],
    deps = [
        ":checkers",
        "//tests/support",
    ],
)
