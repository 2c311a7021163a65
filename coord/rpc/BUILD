load("//tools/build_rules:defs.bzl", "benchmarks", "folder_library", "folder_tests", "library", "test")

folder_library(
    name = "rpc",
    exclude = [
        "operation_tags.cc",
        "steady_waits.cc",
        "window_updates.cc",
    ],
    grpc = True,
    deps = [
        "//coord/base",
        "//coord/consensus",
        "//coord/host",
        "//coord/replica",
        "//coord/rpc/codec",
        "//coord/runtime",
        "//coord/tree",
        "//proto/coord/v1:admin_proto",
        "//proto/coord/v1:coord_proto",
        "//proto/coord/v1:error_proto",
        "//proto/coord/v1:peer_proto",
        "//proto/coord/v1:rpc_status_proto",
        "//proto/coord/v1:tree_proto",
        "//proto/health/v1:health_proto",
        "@com_github_cyan4973_xxhash//:xxhash",
        "@com_github_grpc_grpc//:grpc++",
        "@com_github_grpc_grpc//:grpc++_reflection",
        "@com_google_protobuf//:protobuf",
    ],
)

library(
    name = "steady_waits",
    srcs = ["steady_waits.cc"],
    alwayslink = True,
)

library(
    name = "window_updates",
    srcs = ["window_updates.cc"],
    alwayslink = True,
)

library(
    name = "operation_tags",
    srcs = ["operation_tags.cc"],
    alwayslink = True,
    deps = ["@com_github_grpc_grpc//:grpc++"],
)

test(
    name = "window_updates_test",
    size = "small",
    srcs = ["window_updates_test.cc"],
    deps = [
        ":window_updates",
        "//coord/base",
        "//tests/support",
    ],
)

folder_tests(
    exclude = ["window_updates_test.cc"],
    grpc = True,
    deps = [
        ":rpc",
        "//coord/base",
        "//coord/consensus",
        "//coord/host",
        "@com_github_grpc_grpc//:grpc++",
    ],
)

benchmarks(
    grpc = True,
    deps = [
        "//coord/base",
        "@com_github_grpc_grpc//:grpc++",
    ],
)
