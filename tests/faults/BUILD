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

script_test(
    name = "short_test",
    size = "large",
    arguments = [
        ":faults",
        "//coord/server:coordd",
        "//broker/server:brokerd",
        "//tests/faults/preload:libfaulty.so",
    ],
    tags = ["exclusive"],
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
