load("//tools/build_rules:defs.bzl", "program")

program(
    name = "slow_host",
    srcs = glob([
        "*.cc",
        "*.h",
    ]),
    deps = ["//coord/base"],
)
