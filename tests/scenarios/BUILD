load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests", "program")

folder_library(
    name = "scenarios",
    testonly = True,
    exclude = ["scenario_main.cc"],
    level = 0,
    deps = [
        "//coord/base",
        "//coord/consensus:consensus_mutable",
        "//tests/simulation/common",
        "//tests/simulation/core",
    ],
)

program(
    name = "scenario_main",
    testonly = True,
    srcs = ["scenario_main.cc"],
    level = 0,
    deps = [":scenarios"],
)

folder_tests(
    data = [
        "README.md",
        "//docs:testing.md",
    ],
    deps = [":scenarios"],
)

SCENARIOS = glob(["*.txt"])

filegroup(
    name = "files",
    srcs = SCENARIOS,
    visibility = ["//tests:__subpackages__"],
)

# bazel run //tests/scenarios:rewrite -- FILE...
sh_binary(
    name = "rewrite",
    testonly = True,
    srcs = ["play.sh"],
    args = [
        "$(rootpath :scenario_main)",
        "--rewrite",
    ],
    data = [":scenario_main"],
)

sh_test(
    name = "scenarios_test",
    size = "medium",
    srcs = ["play.sh"],
    args = [
        "$(rootpath :scenario_main)",
        "$(rootpaths :files)",
    ],
    data = [
        ":files",
        ":scenario_main",
    ],
)
