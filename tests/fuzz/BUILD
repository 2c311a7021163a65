load("//tests/fuzz:fuzz.bzl", "fuzz_target")
load("//tools/build_rules:defs.bzl", "library", "program")

config_setting(
    name = "libfuzzer",
    define_values = {"fuzzer": "libfuzzer"},
)

library(
    name = "fuzz",
    testonly = True,
    hdrs = ["fuzz.h"],
    level = 1,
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
    name = "replay_main",
    testonly = True,
    srcs = ["replay_main.cc"],
    alwayslink = True,
    level = 1,
    deps = [
        ":fuzz",
        ":mutate",
        "//coord/base",
        "@com_google_protobuf//:protobuf",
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
        "@com_google_protobuf//:protobuf",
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

sh_test(
    name = "replay_test",
    size = "small",
    srcs = ["replay_test.sh"],
    args = ["$(rootpath :broken_example)"],
    data = [":broken_example"],
)

fuzz_target(
    name = "acl",
    runs = 3000,
    deps = [
        "//coord/base",
        "//coord/tree",
    ],
)

fuzz_target(
    name = "broker_image",
    grpc = True,
    deps = [
        "//broker/error",
        "//broker/image",
        "//coord/base",
        "//proto/broker/v1:types_proto",
    ],
)

fuzz_target(
    name = "broker_log",
    runs = 2000,
    deps = [
        "//broker/log",
        "//broker/record",
        "//coord/base",
        "//coord/runtime:file_system",
        "//coord/storage/testing",
    ],
)

fuzz_target(
    name = "broker_znodes",
    deps = [
        "//broker/image",
        "//coord/base",
    ],
)

fuzz_target(
    name = "client_messages",
    grpc = True,
    runs = 10000,
    deps = [
        "//coord/base",
        "//coord/replica",
        "//coord/rpc/codec",
        "//coord/tree",
        "//proto/coord/v1:coord_proto",
        "//proto/coord/v1:peer_proto",
        "@com_google_protobuf//:protobuf",
    ],
)

fuzz_target(
    name = "cluster_file",
    deps = [
        "//coord/base",
        "//tools/cluster",
        "//tools/common",
    ],
)

fuzz_target(
    name = "command_line",
    runs = 5000,
    deps = [
        "//coord/base",
        "//coord/runtime",
        "//tools/common",
    ],
)

fuzz_target(
    name = "damaged_directory",
    runs = 1500,
    deps = [
        "//coord/base",
        "//coord/runtime:file_system",
        "//coord/storage",
        "//coord/storage/testing",
    ],
)

fuzz_target(
    name = "dead_letter_headers",
    deps = [
        "//broker/dlq",
        "//broker/record",
        "//coord/base",
    ],
)

fuzz_target(
    name = "declaration",
    runs = 5000,
    deps = [
        "//coord/base",
        "//coord/consensus",
        "//tools/common",
        "//tools/provision",
    ],
)

fuzz_target(
    name = "error_detail",
    grpc = True,
    deps = [
        "//coord/base",
        "//coord/client",
        "//coord/consensus",
        "//coord/replica",
        "//coord/rpc/codec",
        "//coord/tree",
        "//proto/coord/v1:error_proto",
        "//proto/coord/v1:rpc_status_proto",
        "@com_google_protobuf//:protobuf",
    ],
)

fuzz_target(
    name = "fencing_token",
    deps = [
        "//coord/base",
        "//coord/client",
    ],
)

fuzz_target(
    name = "file_names",
    deps = [
        "//coord/base",
        "//coord/storage",
    ],
)

fuzz_target(
    name = "founders",
    deps = [
        "//coord/base",
        "//coord/consensus",
        "//coord/runtime",
        "//coord/server",
    ],
)

fuzz_target(
    name = "group_record",
    deps = [
        "//broker/group",
        "//coord/base",
    ],
)

fuzz_target(
    name = "hard_state",
    runs = 5000,
    deps = [
        "//coord/base",
        "//coord/runtime:file_system",
        "//coord/storage",
        "//coord/storage/testing",
    ],
)

fuzz_target(
    name = "identity",
    grpc = True,
    deps = [
        "//coord/base",
        "//coord/rpc/codec",
        "//coord/tree",
        "//proto/coord/v1:coord_proto",
        "@com_google_protobuf//:protobuf",
    ],
)

fuzz_target(
    name = "log_segment",
    runs = 1500,
    deps = [
        "//coord/base",
        "//coord/offline",
        "//coord/runtime:file_system",
        "//coord/storage",
        "//coord/storage/testing",
    ],
)

fuzz_target(
    name = "membership_change",
    grpc = True,
    deps = [
        "//coord/base",
        "//coord/consensus",
        "//coord/consensus/testing",
        "//coord/rpc/codec",
        "//proto/coord/v1:admin_proto",
        "@com_google_protobuf//:protobuf",
    ],
)

fuzz_target(
    name = "multi_script",
    runs = 1000,
    deps = [
        "//coord/base",
        "//coord/client",
        "//tools/common",
        "//tools/quorate/verbs",
    ],
)

fuzz_target(
    name = "outage_input",
    deps = [
        "//coord/base",
        "//tools/common",
        "//tools/drill/outage",
    ],
)

fuzz_target(
    name = "path",
    deps = [
        "//coord/base",
        "//coord/tree",
    ],
)

fuzz_target(
    name = "peer_messages",
    grpc = True,
    runs = 10000,
    deps = [
        "//coord/base",
        "//coord/rpc/codec",
        "//coord/rpc/codec/testing",
        "//proto/coord/v1:peer_proto",
    ],
)

fuzz_target(
    name = "produce_fetch",
    grpc = True,
    deps = [
        "//broker/data",
        "//broker/error",
        "//broker/record",
        "//broker/rpc",
        "//coord/base",
        "//proto/broker/v1:broker_proto",
    ],
)

fuzz_target(
    name = "record_batch",
    deps = [
        "//broker/record",
        "//coord/base",
    ],
)

fuzz_target(
    name = "record",
    grpc = True,
    deps = [
        "//coord/base",
        "//coord/consensus",
        "//coord/replica",
        "//coord/rpc/codec/testing",
        "//coord/storage",
    ],
)

fuzz_target(
    name = "replies",
    grpc = True,
    deps = [
        "//coord/base",
        "//coord/client",
        "//proto/coord/v1:coord_proto",
        "@com_google_protobuf//:protobuf",
    ],
)

fuzz_target(
    name = "saved_snapshot",
    runs = 5000,
    deps = [
        "//coord/base",
        "//coord/offline",
        "//coord/replica",
        "//coord/runtime:file_system",
        "//coord/storage/testing",
    ],
)

fuzz_target(
    name = "server_messages",
    grpc = True,
    runs = 10000,
    deps = [
        "//coord/base",
        "//coord/client",
        "//coord/client/testing",
        "//proto/coord/v1:coord_proto",
        "@com_google_protobuf//:protobuf",
    ],
)

fuzz_target(
    name = "snapshot_file",
    runs = 4000,
    deps = [
        "//coord/base",
        "//coord/runtime:file_system",
        "//coord/storage",
        "//coord/storage/testing",
    ],
)

fuzz_target(
    name = "tool_text",
    grpc = True,
    deps = [
        "//coord/base",
        "//coord/client",
        "//coord/runtime",
        "//tools/common",
        "//tools/quorate:context",
        "@com_google_protobuf//:protobuf",
    ],
)

fuzz_target(
    name = "tree_snapshot",
    runs = 3000,
    deps = [
        "//coord/base",
        "//coord/tree",
        "//coord/tree/testing",
    ],
)

fuzz_target(
    name = "txn",
    runs = 3000,
    deps = [
        "//coord/base",
        "//coord/tree",
        "//coord/tree/testing",
    ],
)

fuzz_target(
    name = "words",
    deps = [
        "//coord/base",
        "//tools/common",
    ],
)
