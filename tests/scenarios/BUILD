load("@quorate_rules_shell//shell:sh_binary.bzl", "sh_binary")
load("@quorate_rules_shell//shell:sh_test.bzl", "sh_test")
load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests", "program", "script_test")

folder_library(
    name = "scenarios",
    testonly = True,
    exclude = ["player/scenario_main.cc"],
    level = 0,
    deps = [
        "//coord/base",
        "//coord/consensus:consensus_mutable",
        "//coord/consensus:guard_mutable",
        "//tests/simulation/common",
        "//tests/simulation/core",
        "//tools/common:pages",
    ],
)

program(
    name = "scenario_main",
    testonly = True,
    srcs = ["player/scenario_main.cc"],
    level = 0,
    deps = [
        ":scenarios",
        "//tools/common:pages",
    ],
)

folder_tests(
    data = [
        "README.md",
        "//docs:testing.md",
    ],
    optimised = ["player/harm_judge_random_test.cc"],
    deps = [
        ":scenarios",
        "//tests/support",
    ],
)

SCENARIOS = glob(["*.txt"])

filegroup(
    name = "files",
    srcs = SCENARIOS + glob([
        "lessons/*.txt",
        "safety/*",
    ]),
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
    args = ["$(rootpath %s)" % file for file in [":scenario_main"] + SCENARIOS],
    data = [":scenario_main"] + SCENARIOS,
)

script_test(
    name = "lessons_test",
    size = "medium",
    # The judge forks for each trial write, which is slow under a sanitizer.
    # scenarios_test runs the same code under one.
    tags = ["no_sanitizer"],
    arguments = [":scenario_main"],
    data = [":files"],
)

# It needs Chromium, so it is not among the core tests.
sh_test(
    name = "page_test",
    size = "medium",
    tags = ["no_sanitizer"],  # as for lessons_test
    srcs = ["//tests/style:python_test.sh"],
    args = [
        "-m",
        "tests.scenarios.page.page_test",
        "$(rootpath :scenario_main)",
    ],
    data = [
        "page/page_test.py",
        ":files",
        ":scenario_main",
        "//tests/status_page:browser.py",
    ],
)
