load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

# See coord/base/server_guard.h.
GUARDED = ["member_storage.cc"]

exports_files(GUARDED)

folder_library(
    name = "storage",
    alone = GUARDED + [
        "hard_state_file.cc",
        "log_format.cc",
        "snapshot_format.cc",
        "snapshot_reader.cc",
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
