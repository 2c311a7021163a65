load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "storage",
    alone = [
        "hard_state_file.cc",
        "log_format.cc",
        "member_storage.cc",
        "snapshot_format.cc",
    ],
    deps = [
        "//coord/base",
        "//coord/runtime:file_system",
    ],
)

folder_tests(
    deps = [
        ":storage",
        "//coord/storage/testing",
        "//tests/support",
    ],
)

exports_files(["FORMAT.md"])
