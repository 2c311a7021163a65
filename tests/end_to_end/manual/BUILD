# The manual's commands and examples, run as they are printed.

load("@quorate_rules_shell//shell:sh_test.bzl", "sh_test")
load("//tests/end_to_end:defs.bzl", "BROKERD", "DRILL", "PARTITION", "PROGRAMS", "script_tests")
load("//tools/build_rules:defs.bzl", "script_test")

TOUR = [
    "//docs:tour.md",
    "//tests/scenarios:scenario_main",
] + PROGRAMS + BROKERD + PARTITION

script_tests({
    "example_worker": ["//coord/client:example"],
})

script_test(
    name = "operations_test",
    arguments = ["//docs:operations.md"] + PROGRAMS,
    data = ["//tests/end_to_end:manual.sh"],
)

script_test(
    name = "page_checks_test",
    size = "small",
    arguments = [],
    data = ["//tests/end_to_end:manual.sh"],
)

sh_test(
    name = "recovery_test",
    size = "large",
    srcs = ["operations_test.sh"],
    args = ["$(rootpath %s)" % label for label in ["//docs:recovery.md"] + PROGRAMS + BROKERD],
    data = [
        "//docs:operations.md",
        "//docs:recovery.md",
        "//tests/end_to_end:manual.sh",
    ] + PROGRAMS + BROKERD,
)

script_test(
    name = "deploy_test",
    arguments = ["//docs:deploy.md"],
    data = [
        "//packaging:test_debs",
        "//tests/end_to_end:manual.sh",
    ],
)

sh_test(
    name = "replace_zookeeper_test",
    size = "large",
    srcs = ["deploy_test.sh"],
    args = [
        "$(rootpath //docs:zookeeper.md)",
        "$(rootpath zookeeper_machines.sh)",
    ],
    data = [
        "zookeeper_machines.sh",
        "//docs:zookeeper.md",
        "//packaging:test_debs",
        "//tests/end_to_end:manual.sh",
    ],
)

[
    sh_test(
        name = name + "_test",
        size = "large",
        srcs = ["readme_test.sh"],
        args = ["$(rootpath %s)" % label for label in arguments],
        data = arguments + [
            "//tests/end_to_end:manual.sh",
            "//tests/scenarios:files",
        ],
    )
    for name, arguments in {
        "broker_page": ["//docs:broker.md"] + PROGRAMS + BROKERD,
        "drills_page": ["//docs:drills.md"] + DRILL + PROGRAMS,
        "readme": ["//:README.md"] + PROGRAMS + BROKERD,
        "testing_page": [
            "//docs:testing.md",
            "//tests/simulation/core:mutations",
            "//tests/simulation/core:swarm",
            "//tests/simulation/member:member_swarm",
        ] + PROGRAMS + BROKERD + PARTITION,
        "tour": TOUR,
    }.items()
]

script_test(
    name = "grpc_example_test",
    arguments = PROGRAMS + ["//docs:api.md"],
    data = [
        "grpc_example_test.py",
        "//proto/broker/v1:files",
        "//proto/coord/v1:files",
        "//proto/example:session_client.py",
        "//tests/end_to_end:cluster.sh",
        "//tests/end_to_end:manual.sh",
    ],
)
