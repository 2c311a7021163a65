load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests", "library", "program")

# Also for //broker/adopt, which must not link the services.
library(
    name = "directory",
    srcs = ["directory.cc"],
    hdrs = ["directory.h"],
    deps = [
        "//broker/controller",
        "//broker/image",
        "//coord/base",
        "//coord/client",
        "//coord/runtime",
        "//coord/runtime:file_system",
        "//coord/runtime:hex",
    ],
)

folder_library(
    name = "server",
    alone = ["hand_over.cc"],
    exclude = [
        "directory.cc",
        "directory.h",
    ],
    level = 1,
    deps = [
        ":directory",
        "//broker/controller",
        "//broker/data",
        "//broker/error",
        "//broker/group",
        "//broker/image",
        "//broker/log",
        "//broker/rpc",
        "//coord/base",
        "//coord/client",
        "//coord/runtime",
        "//coord/runtime:file_system",
        "//coord/runtime:hex",
        "//coord/runtime:server_flags",
        "//coord/version",
        "//coord/runtime/http",
        "//coord/runtime/tls",
        "//coord/runtime/grpc",
        "//proto/coord/v1:admin_proto",
        "@com_github_grpc_grpc//:grpc++",
        "@systemd//:libsystemd",
    ],
)

library(
    name = "main",
    srcs = ["main.cc"],
    deps = [
        ":server",
        "//coord/runtime",
        "//third_party/grpc_compat:operation_tags",
        "//third_party/grpc_compat:steady_waits",
    ],
)

program(
    name = "brokerd",
    deps = [":main"],
)

folder_tests(
    data = ["//tests/faults/preload:libfaulty.so"],
    grpc = True,
    shard_count = 4,
    deps = [
        ":server",
        "//broker/server/testing",
        "//coord/runtime/tls/testing",
        "//coord/storage/testing",
        "//tests/end_to_end/client",
        "//tests/faults/preload",
        "//tests/support",
    ],
)
