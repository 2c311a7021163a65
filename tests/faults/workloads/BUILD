load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(
    name = "workloads",
    testonly = True,
    grpc = True,
    level = 0,
    deps = [
        "//broker/client",
        "//broker/dlq",
        "//broker/image",
        "//broker/processor",
        "//coord/base",
        "//coord/client",
        "//coord/client/recipes",
        "//coord/runtime",
        "//coord/runtime/tls",
        "//coord/zookeeper/protocol",
        "//proto/coord/v1:admin_proto",
        "//tests/faults/checkers",
        "//tests/faults/links",
        "//tests/faults/site",
        "//tools/cluster",
        "//tools/cluster:process",
        "//tools/common",
        "//tools/zookeeper",
        "@org_apache_zookeeper//:zookeeper_mt",
    ],
)

# Part of //tests/faults:test.
exports_files(["session_order_test.cc"])
