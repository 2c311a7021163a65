load("//tools/build_rules:defs.bzl", "folder_library", "library", "program", "script_test", "test")

folder_library(
    name = "core",
    testonly = True,
    exclude = [
        "checks/check_test_support.*",
        "guard_names.*",
        "known_scenarios.h",
        "mutations.cc",
        "safety_table.*",
        "swarm.cc",
    ],
    level = 1,
    deps = [
        "//coord/base",
        "//coord/consensus:consensus_mutable",
        "//coord/start:plan_mutable",
        "//tests/simulation/common",
    ],
)

program(
    name = "swarm",
    testonly = True,
    srcs = ["swarm.cc"],
    level = 1,
    deps = [
        ":core",
        "//tests/simulation/common",
    ],
)

program(
    name = "mutations",
    testonly = True,
    srcs = [
        "guard_names.cc",
        "guard_names.h",
        "known_scenarios.h",
        "mutations.cc",
        "safety_table.cc",
        "safety_table.h",
    ],
    data = ["//tests/scenarios:files"],
    level = 1,
    deps = [
        ":core",
        "//coord/base",
        "//coord/consensus:consensus_mutable",
        "//coord/consensus:guard_mutable",
        "//tests/scenarios",
        "//tests/simulation/common",
    ],
)

library(
    name = "check_test_support",
    testonly = True,
    srcs = ["checks/check_test_support.cc"],
    hdrs = ["checks/check_test_support.h"],
    level = 0,
    deps = [
        ":core",
        "//coord/base",
        "//coord/consensus:consensus_mutable",
    ],
)

test(
    name = "test",
    size = "medium",
    srcs = glob([
        "*_test.cc",
        "*/*_test.cc",
    ]) + ["//tests/simulation/common:event_queue_test.cc"],
    deps = [
        ":check_test_support",
        ":core",
    ],
)

script_test(
    name = "swarm_test",
    size = "medium",
    arguments = [":swarm"],
)

script_test(
    name = "mutations_test",
    arguments = [":mutations"],
    data = ["//tests/scenarios:files"],
)

script_test(
    name = "safety_table_test",
    size = "small",
    arguments = [":mutations"],
    data = ["//tests/scenarios:files"],
)
