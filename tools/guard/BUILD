load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "guard",
    level = 1,
    deps = [
        "//coord/runtime",
        "//coord/runtime:file_system",
        "//tools/common",
    ],
)

folder_tests(
    # It forks, and replaces vfork().
    separate = ["guarded_command_test.cc"],
    deps = [":guard"],
)
