load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(
    name = "nemesis",
    testonly = True,
    grpc = True,
    level = 0,
    deps = [
        "//broker/image",
        "//coord/base",
        "//coord/client",
        "//coord/offline",
        "//coord/runtime",
        "//proto/coord/v1:admin_proto",
        "//tests/faults/checkers",
        "//tests/faults/links",
        "//tests/faults/preload",
        "//tests/faults/site",
        "//tests/faults/workloads",
        "//tools/common",
    ],
)

# Part of //tests/faults:test.
exports_files(["schedule_test.cc"])
