load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "rpc",
    apart = [
        [
            "control_client.cc",
            "ensemble_pin.cc",
        ],
    ],
    copts = ["-Wno-overloaded-virtual"],
    grpc = True,
    deps = [
        "//broker/controller",
        "//broker/data",
        "//broker/error",
        "//broker/group",
        "//broker/image",
        "//broker/record",
        "//coord/base",
        "//coord/client",
        "//coord/runtime",
        "//coord/runtime/grpc",
        "//coord/runtime/tls",
        "//proto/broker/v1:broker_grpc",
        "//proto/broker/v1:broker_proto",
        "//proto/broker/v1:control_grpc",
        "//proto/broker/v1:control_proto",
        "//proto/broker/v1:group_grpc",
        "//proto/broker/v1:group_proto",
        "//proto/broker/v1:topics_grpc",
        "//proto/broker/v1:topics_proto",
        "//proto/broker/v1:types_proto",
        "//proto/health/v1:health_grpc",
        "//proto/health/v1:health_proto",
        "@com_github_grpc_grpc//:grpc++",
        "@com_github_grpc_grpc//:grpc++_reflection",
        "@com_google_protobuf//:protobuf",
    ],
)

folder_tests(
    grpc = True,
    deps = [
        ":rpc",
        "//broker/data/testing",
        "//tests/end_to_end/client",
    ],
)
