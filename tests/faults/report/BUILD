load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(
    name = "report",
    testonly = True,
    level = 0,
    deps = [
        "//tests/faults/checkers",
        "//tests/faults/workloads",
        "//tools/bench",
        "//tools/common",
    ],
)

# Part of //tests/faults:test.
exports_files(["report_test.cc"])
