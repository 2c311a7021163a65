load("//tools/build_rules:defs.bzl", "program", "script_test")

program(
    name = "faults",
    testonly = True,
    srcs = ["faults.cc"],
    grpc = True,
    level = 0,
    deps = [
        "//coord/runtime",
        "//tests/faults/checkers",
        "//tests/faults/nemesis",
        "//tests/faults/report",
        "//tests/faults/run",
        "//tests/faults/workloads",
        "//tools/common",
        "//tools/drill",
    ],
)

PROGRAMS = [
    ":faults",
    "//coord/server:coordd",
    "//broker/server:brokerd",
    "//tests/faults/preload:libfaulty.so",
]

script_test(
    name = "short_test",
    arguments = PROGRAMS,
    tags = ["exclusive"],
)

script_test(
    name = "commands_test",
    arguments = PROGRAMS + ["//tools/quorate"],
    tags = ["exclusive"],
)

# Two rounds run at a time, each in the network namespace of its own sandbox.
sh_test(
    name = "more_rounds_test",
    size = "large",
    srcs = ["short_test.sh"],
    args = ["$(rootpath %s)" % label for label in PROGRAMS] + ["--more"],
    data = PROGRAMS,
    shard_count = 2,
    tags = ["ci_only"],
)

script_test(
    name = "planted_bug_test",
    size = "medium",
    arguments = [
        ":faults",
        "//tests/faults/broken:coordd_broken",
        "//coord/server:coordd",
        "//broker/server:brokerd",
        "//tests/faults/preload:libfaulty.so",
    ],
)
