load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests", "program", "script_test")

folder_library(
    name = "member",
    testonly = True,
    exclude = ["member_swarm.cc"],
    level = 1,
    deps = [
        "//coord/base",
        "//coord/consensus",
        "//coord/host",
        "//coord/offline",
        "//coord/replica",
        "//coord/replica/testing:unshare",
        "//coord/runtime",
        "//coord/runtime:file_system",
        "//coord/start",
        "//coord/start:plan",
        "//coord/storage",
        "//coord/storage/testing",
        "//coord/tree",
        "//coord/tree/testing",
        "//tests/simulation/common",
    ],
)

program(
    name = "member_swarm",
    testonly = True,
    srcs = ["member_swarm.cc"],
    level = 1,
    deps = [
        ":member",
        "//tests/simulation/common",
    ],
)

folder_tests(
    size = "large",
    deps = [
        ":member",
        "//tests/support",
    ],
)

script_test(
    name = "member_swarm_test",
    size = "medium",
    arguments = [":member_swarm"],
)
