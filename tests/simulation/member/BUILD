load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests", "program")

folder_library(
    name = "member",
    testonly = True,
    exclude = ["member_swarm.cc"],
    level = 1,
    deps = [
        "//coord/base",
        "//coord/consensus",
        "//coord/replica",
        "//coord/runtime:file_system",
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
    deps = [
        ":member",
        "//coord/base",
        "//coord/consensus",
        "//coord/replica",
        "//coord/tree",
        "//coord/tree/testing",
    ],
)

sh_test(
    name = "member_swarm_test",
    size = "medium",
    srcs = ["member_swarm_test.sh"],
    args = ["$(rootpath :member_swarm)"],
    data = [":member_swarm"],
)
