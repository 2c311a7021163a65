load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "testing",
    testonly = True,
    level = 1,
    deps = [
        "//broker/error",
        "//broker/group",
        "//coord/base",
        "//coord/client",
    ],
)

folder_tests(
    optimised = ["group_random_test.cc"],
    deps = [":testing"],
)
