load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "testing",
    testonly = True,
    alone = ["fault_file_system.cc"],
    level = 1,
    deps = [
        "//coord/base",
        "//coord/runtime:file_system",
        "//coord/storage",
        "@com_google_googletest//:gtest",
    ],
)

folder_tests(
    data = ["//coord/storage:FORMAT.md"],
    optimised = [
        "crash_test.cc",
        "damage_test.cc",
        "torture_test.cc",
    ],
    deps = [
        ":testing",
        "//coord/offline",
        "//tests/support",
    ],
)
