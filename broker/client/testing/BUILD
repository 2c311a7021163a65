load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(
    name = "testing",
    testonly = True,
    grpc = True,
    level = 1,
    deps = [
        "//broker/client",
        "//broker/error",
        "//broker/image",
        "//broker/partition",
        "//broker/record",
        "//coord/base",
        "//coord/client",
        "//proto/broker/v1:broker_grpc",
        "//proto/broker/v1:broker_proto",
        "//proto/broker/v1:group_grpc",
        "//proto/broker/v1:group_proto",
        "//proto/broker/v1:topics_grpc",
        "//proto/broker/v1:types_proto",
        "@com_github_grpc_grpc//:grpc++",
    ],
)
