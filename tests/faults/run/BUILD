load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(
    name = "run",
    testonly = True,
    grpc = True,
    level = 0,
    deps = [
        "//coord/base",
        "//coord/client",
        "//proto/coord/v1:admin_proto",
        "//tests/faults/checkers",
        "//tests/faults/links",
        "//tests/faults/nemesis",
        "//tests/faults/report",
        "//tests/faults/site",
        "//tests/faults/workloads",
        "//tools/bench",
        "//tools/common",
    ],
)

# Part of //tests/faults:test.
exports_files([
    "breakages_test.cc",
    "controller_history_test.cc",
    "joint_periods_test.cc",
    "leader_periods_test.cc",
    "leaks_test.cc",
    "timing_rule_test.cc",
])
