load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "verbs",
    apart = [
        [
            "broker/broker_verbs.cc",
            "broker/consume_verb.cc",
            "tree/tree_verbs.cc",
        ],
        [
            "broker/dlq_verbs.cc",
            "cluster/cluster_verbs.cc",
            "member/init_verb.cc",
            "storage/wal_verbs.cc",
        ],
        [
            "broker/group_verbs.cc",
            "broker/reassign_verb.cc",
            "tree/acl_verbs.cc",
            "tree/multi_verb.cc",
        ],
        [
            "broker/topic_store.cc",
            "broker/topic_verbs.cc",
            "member/health_verb.cc",
            "storage/import_verb.cc",
        ],
        [
            "member/member_limits_verb.cc",
            "member/status_verb.cc",
            "storage/wal_text.cc",
        ],
    ],
    grpc = True,
    level = 1,
    deps = [
        "//broker/adopt",
        "//broker/client",
        "//broker/dlq",
        "//broker/error",
        "//broker/image",
        "//broker/record",
        "//broker/server:directory",
        "//coord/base",
        "//coord/client",
        "//coord/client/recipes",
        "//coord/consensus",
        "//coord/credential",
        "//coord/offline",
        "//coord/replica",
        "//coord/rpc/codec",
        "//coord/runtime",
        "//coord/runtime:file_system",
        "//coord/runtime/tls",
        "//coord/storage",
        "//coord/tree",
        "//coord/version",
        "//coord/zookeeper/import",
        "//proto/coord/v1:admin_proto",
        "//proto/coord/v1:error_proto",
        "//tools/bench",
        "//tools/cluster",
        "//tools/common",
        "//tools/provision",
        "//tools/quorate:context",
        "//tools/zookeeper",
        "@com_google_protobuf//:protobuf",
    ],
)

folder_tests(
    deps = [":verbs"],
)
