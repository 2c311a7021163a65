load("@quorate_rules_cc//cc:defs.bzl", "cc_binary")
load("@quorate_rules_shell//shell:sh_test.bzl", "sh_test")
load("//tools/build_rules:defs.bzl", "library", "program", "script_test")

config_setting(
    name = "libfuzzer",
    define_values = {"fuzzer": "libfuzzer"},
)

library(
    name = "fuzz",
    testonly = True,
    srcs = ["fuzz.cc"],
    hdrs = ["fuzz.h"],
    level = 1,
    deps = ["//coord/base"],
)

library(
    name = "mutate",
    testonly = True,
    srcs = ["mutate.cc"],
    hdrs = ["mutate.h"],
    level = 1,
    deps = ["//coord/base"],
)

library(
    name = "proto_string",
    testonly = True,
    hdrs = ["proto_string.h"],
    deps = ["@com_google_protobuf//:protobuf"],
)

library(
    name = "replay_main",
    testonly = True,
    srcs = ["replay_main.cc"],
    alwayslink = True,
    level = 1,
    deps = [
        ":fuzz",
        ":mutate",
        "//coord/base",
        "//coord/runtime/grpc",
    ],
)

library(
    name = "libfuzzer_seeds",
    testonly = True,
    srcs = ["libfuzzer_seeds.cc"],
    alwayslink = True,
    level = 1,
    deps = [
        ":fuzz",
        "//coord/runtime/grpc",
    ],
)

program(
    name = "broken_example",
    testonly = True,
    srcs = ["broken_example.cc"],
    level = 0,
    deps = [
        ":fuzz",
        ":replay_main",
        "//coord/base",
    ],
)

script_test(
    name = "replay_test",
    size = "small",
    arguments = [":broken_example"],
)

# The asan step of tools/test leaves these out, because it would have to compile
# all commands, the client library and most of the broker for them.
PLAIN = [
    "broker_image",
    "broker_znodes",
    "cluster_file",
    "command_line",
    "dead_letter_headers",
    "declaration",
    "error_detail",
    "fencing_token",
    "founders",
    "group_record",
    "java_syntax",
    "multi_script",
    "outage_input",
    "produce_fetch",
    "replies",
    "server_messages",
    "subtree_json",
    "tool_text",
    "words",
]

ALL = [source[:-len("_fuzz.cc")] for source in glob(["*_fuzz.cc"])]

# What coordd reads from a socket or a disk, and the broker's binary formats.
library(
    name = "server_targets",
    testonly = True,
    srcs = [name + "_fuzz.cc" for name in ALL if name not in PLAIN],
    alwayslink = True,
    grpc = True,
    level = 0,
    deps = [
        ":fuzz",
        ":proto_string",
        "//broker/log",
        "//broker/record",
        "//coord/base",
        "//coord/consensus",
        "//coord/consensus/testing",
        "//coord/offline",
        "//coord/replica",
        "//coord/rpc/codec",
        "//coord/rpc/codec/testing",
        "//coord/runtime",
        "//coord/runtime:file_system",
        "//coord/storage",
        "//coord/storage/testing",
        "//coord/tree",
        "//coord/tree/testing",
        "//coord/zookeeper",
        "//coord/zookeeper/import",
        "//coord/zookeeper/import/testing",
        "//coord/zookeeper/protocol",
        "//coord/zookeeper/protocol/testing",
        "//proto/coord/v1:admin_proto",
        "//proto/coord/v1:coord_proto",
        "//proto/coord/v1:peer_proto",
    ],
)

library(
    name = "plain_targets",
    testonly = True,
    srcs = [name + "_fuzz.cc" for name in PLAIN],
    alwayslink = True,
    grpc = True,
    level = 0,
    deps = [
        ":fuzz",
        ":proto_string",
        "//broker/data",
        "//broker/dlq",
        "//broker/error",
        "//broker/group",
        "//broker/image",
        "//broker/record",
        "//broker/rpc",
        "//coord/base",
        "//coord/client",
        "//coord/client/testing",
        "//coord/consensus",
        "//coord/replica",
        "//coord/rpc/codec",
        "//coord/runtime",
        "//coord/server",
        "//coord/tree",
        "//proto/broker/v1:broker_proto",
        "//proto/broker/v1:types_proto",
        "//proto/coord/v1:coord_proto",
        "//proto/coord/v1:error_proto",
        "//proto/coord/v1:rpc_status_proto",
        "//tools/cluster",
        "//tools/common",
        "//tools/drill/outage",
        "//tools/provision",
        "//tools/quorate:context",
        "//tools/quorate/verbs",
        "//tools/subtree",
        "//tools/zookeeper",
    ],
)

cc_binary(
    name = "server_fuzzer",
    testonly = True,
    deps = [
        ":replay_main",
        ":server_targets",
    ],
)

# All targets. With --config=fuzz this is a libFuzzer program.
cc_binary(
    name = "fuzzer",
    testonly = True,
    linkopts = select({
        ":libfuzzer": ["-fsanitize=fuzzer"],
        "//conditions:default": [],
    }),
    deps = [
        ":plain_targets",
        ":server_targets",
    ] + select({
        ":libfuzzer": [":libfuzzer_seeds"],
        "//conditions:default": [":replay_main"],
    }),
)

# How many mutants a test runs, if 20,000 would take much more than a second.
RUNS = {
    "acl": 3000,
    "broker_log": 2000,
    "client_messages": 10000,
    "command_line": 5000,
    "damaged_directory": 1500,
    "declaration": 5000,
    "hard_state": 5000,
    "kerberos_names": 2000,
    "log_segment": 1500,
    "multi_script": 1000,
    "peer_messages": 10000,
    "saved_snapshot": 5000,
    "server_messages": 10000,
    "snapshot_file": 4000,
    "subtree_json": 5000,
    "tree_snapshot": 3000,
    "txn": 3000,
    "zookeeper_import": 10000,
    "zookeeper_connection": 5000,
}

[
    sh_test(
        name = name + "_fuzz",
        size = "small",
        srcs = ["run.sh"],
        args = [
            "$(rootpath %s)" % fuzzer,
            name,
            str(RUNS.get(name, 20000)),
        ] + ["$(rootpath %s)" % file for file in found],
        data = [fuzzer] + found,
        tags = ["cpu_bound"] + (["no_sanitizer"] if name in PLAIN else []),
    )
    for name in ALL
    for fuzzer in [":fuzzer" if name in PLAIN else ":server_fuzzer"]
    for found in [glob(["regressions/%s/*" % name], allow_empty = True)]
]
