load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests", "library")

folder_library(
    name = "cluster",
    apart = [
        [
            "cluster_brokers.cc",
            "cluster_commands.cc",
        ],
        [
            "links.cc",
            "partition_commands.cc",
            "rolling_restart.cc",
        ],
        [
            "await_serving.cc",
            "cluster_file.cc",
        ],
    ],
    exclude = [
        "port.*",
        "process.*",
    ],
    grpc = True,
    level = 1,
    deps = [
        ":process",
        "//broker/client",
        "//broker/image",
        "//coord/base",
        "//coord/client",
        "//coord/consensus",
        "//coord/offline",
        "//coord/replica",
        "//coord/runtime",
        "//coord/runtime:file_system",
        "//coord/runtime:hex",
        "//coord/runtime/tls",
        "//coord/storage",
        "//coord/tree",
        "//proto/coord/v1:admin_proto",
        "//tools/cluster/preload:side_table",
        "//tools/common",
        "//tools/provision",
    ],
)

# Separate, so that the servers' tests can start processes without linking the
# rest of this folder.
library(
    name = "process",
    srcs = [
        "port.cc",
        "process.cc",
    ],
    hdrs = [
        "port.h",
        "process.h",
    ],
    level = 1,
    deps = [
        "//coord/base",
        "//coord/runtime",
        "//tools/common",
    ],
)

folder_tests(
    deps = [":cluster"],
)
