load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

genrule(
    name = "embed_rules",
    srcs = ["//docs:reference/rules.md"],
    outs = ["rules.md.inc"],
    cmd = """(printf 'R"page('; cat $<; echo ')page"') > $@""",
)

folder_library(
    name = "verbs",
    apart = [
        [
            "broker/dlq_verbs.cc",
            "broker/reassign_verb.cc",
            "broker/topic_store.cc",
            "member/member_list_verb.cc",
            "member/status_verb.cc",
            "storage/import_verb.cc",
            "storage/wal_verbs.cc",
            "tree/quota_verbs.cc",
        ],
        [
            "broker/group_verbs.cc",
            "member/init_verb.cc",
            "storage/wal_text.cc",
            "tree/tree_verbs.cc",
        ],
        [
            "broker/broker_verbs.cc",
            "container/container_verbs.cc",
            "member/member_limits_verb.cc",
        ],
    ],
    grpc = True,
    level = 1,
    textual_hdrs = ["rules.md.inc"],
    deps = [
        "//broker/adopt",
        "//broker/client",
        "//broker/dlq",
        "//broker/error",
        "//broker/image",
        "//broker/log",
        "//broker/processor",
        "//broker/record",
        "//broker/salvage",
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
        "//tools/cluster:process",
        "//tools/common",
        "//tools/image",
        "//tools/kubernetes",
        "//tools/provision",
        "//tools/quorate:context",
        "//tools/zookeeper",
        "@com_google_protobuf//:protobuf",
    ],
)

folder_tests(
    deps = [
        ":verbs",
        "//tools/quorate/verbs/testing",
    ],
)
