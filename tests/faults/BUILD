load("//tools/build_rules:defs.bzl", "program")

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

sh_test(
    name = "short_test",
    size = "large",
    srcs = ["short_test.sh"],
    args = [
        "$(rootpath :faults)",
        "$(rootpath //coord/server:coordd)",
        "$(rootpath //broker/server:brokerd)",
        "$(rootpath //tests/faults/preload:libfaulty.so)",
    ],
    data = [
        ":faults",
        "//coord/server:coordd",
        "//broker/server:brokerd",
        "//tests/faults/preload:libfaulty.so",
    ],
    tags = ["exclusive"],
)
