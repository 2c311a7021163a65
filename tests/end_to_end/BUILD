# What a user meets: programs and documents, tried as they stand.

load("//tools/build_rules:defs.bzl", "program")

sh_test(
    name = "readme_test",
    size = "medium",
    srcs = ["readme_test.sh"],
    args = [
        "$(rootpath //:README.md)",
        "$(rootpath //docs:drills.md)",
        "$(rootpath //docs:testing.md)",
        "$(rootpath //tests/simulation/core:swarm)",
        "$(rootpath //tests/simulation/core:mutations)",
        "$(rootpath //tests/simulation/member:member_swarm)",
        "$(rootpath //tools/drill:quorate-drill)",
        "$(rootpath //tools/quorate)",
        "$(rootpath //coord/server:coordd)",
        "$(rootpath //broker/server:brokerd)",
    ],
    data = [
        "//:README.md",
        "//docs:drills.md",
        "//docs:testing.md",
        "//tests/scenarios:files",
        "//tests/simulation/core:mutations",
        "//tests/simulation/core:swarm",
        "//tests/simulation/member:member_swarm",
        "//tools/drill:quorate-drill",
        "//tools/quorate",
        "//broker/server:brokerd",
        "//coord/server:coordd",
    ],
)

# Each is called with the two programs, and starts what it needs itself.
[
    sh_test(
        name = name,
        size = size,
        srcs = [name + ".sh"],
        args = [
            "$(rootpath //tools/quorate)",
            "$(rootpath //coord/server:coordd)",
        ],
        data = [
            "cluster.sh",
            "//coord/server:coordd",
            "//tools/quorate",
        ],
    )
    for name, size in [
        ("cli_test", "medium"),
        ("cluster_test", "large"),
        ("losing_test", "large"),
        ("member_identity_rules_test", "medium"),
        ("member_quorum_rules_test", "medium"),
        ("member_rules_test", "medium"),
        ("rescue_test", "large"),
        ("shell_test", "medium"),
        ("snapshot_test", "large"),
        ("unsafe_static_test", "large"),
    ]
]

# With brokers, too.
[
    sh_test(
        name = name,
        size = size,
        srcs = [name + ".sh"],
        args = [
            "$(rootpath //tools/quorate)",
            "$(rootpath //coord/server:coordd)",
            "$(rootpath //broker/server:brokerd)",
        ],
        data = [
            "cluster.sh",
            "//broker/server:brokerd",
            "//coord/server:coordd",
            "//tools/quorate",
        ],
    )
    for name, size in [
        ("broker_verbs_test", "medium"),
        ("brokers_test", "large"),
        ("produce_consume_test", "large"),
    ]
]

program(
    name = "steady_writer",
    testonly = True,
    srcs = ["steady_writer.cc"],
    level = 0,
    deps = ["//coord/client"],
)

# A minute of waiting for the rules' times, on a busy machine more.
[
    sh_test(
        name = name,
        size = "large",
        srcs = [name + ".sh"],
        args = [
            "$(rootpath //tools/quorate)",
            "$(rootpath //coord/server:coordd)",
            "$(rootpath :steady_writer)",
        ],
        data = [
            "cluster.sh",
            "provision.sh",
            ":steady_writer",
            "//coord/server:coordd",
            "//tools/quorate",
        ],
    )
    for name in [
        "apply_test",
        "resize_test",
    ]
]

sh_test(
    name = "operations_test",
    size = "large",
    srcs = ["operations_test.sh"],
    args = [
        "$(rootpath //docs:operations.md)",
        "$(rootpath //tools/quorate)",
        "$(rootpath //coord/server:coordd)",
    ],
    data = [
        "//coord/server:coordd",
        "//docs:operations.md",
        "//tools/quorate",
    ],
)

sh_test(
    name = "drill_test",
    size = "large",
    srcs = ["drill_test.sh"],
    args = [
        "$(rootpath //tools/quorate)",
        "$(rootpath //coord/server:coordd)",
        "$(rootpath //tools/drill:quorate-drill)",
    ],
    data = [
        "cluster.sh",
        "//coord/server:coordd",
        "//tools/drill:quorate-drill",
        "//tools/quorate",
    ],
)

sh_test(
    name = "demo_test",
    size = "large",
    srcs = ["demo_test.sh"],
    args = [
        "$(rootpath //tools/quorate)",
        "$(rootpath //coord/server:coordd)",
        "$(rootpath //broker/server:brokerd)",
        "$(rootpath //tools/drill:quorate-drill)",
    ],
    data = [
        "cluster.sh",
        "//broker/server:brokerd",
        "//coord/server:coordd",
        "//tools/drill:quorate-drill",
        "//tools/quorate",
    ],
)

exports_files(["cluster.sh"])
