load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests", "library", "program")

folder_library(
    name = "server",
    deps = [
        "//broker/controller",
        "//broker/data",
        "//broker/error",
        "//broker/group",
        "//broker/image",
        "//broker/rpc",
        "//coord/base",
        "//coord/client",
        "//coord/runtime",
        "//coord/runtime:file_system",
        "@com_github_grpc_grpc//:grpc++",
    ],
)

library(
    name = "main",
    srcs = ["main.cc"],
    deps = [
        ":server",
        "//third_party/grpc_compat:operation_tags",
        "//third_party/grpc_compat:steady_waits",
        "//coord/runtime",
    ],
)

program(
    name = "brokerd",
    deps = [":main"],
)

folder_tests(
    grpc = True,
    separate = [
        "bad_requests_test.cc",
        "brokerd_start_test.cc",
        "brokerd_test.cc",
        "every_rpc_test.cc",
    ],
    deps = [
        ":server",
        "//broker/error",
        "//broker/image",
        "//broker/server/testing",
        "//coord/client",
        "//coord/server/testing",
        "//coord/storage/testing",
        "//proto/broker/v1:broker_proto",
        "//proto/broker/v1:control_grpc",
        "//proto/broker/v1:control_proto",
        "//proto/broker/v1:group_proto",
        "//proto/broker/v1:topics_grpc",
        "//proto/broker/v1:topics_proto",
        "//proto/broker/v1:types_proto",
        "//tests/end_to_end/client",
        "//tests/support",
        "@com_github_grpc_grpc//:grpc++",
        "@com_google_protobuf//:protobuf",
    ],
)
