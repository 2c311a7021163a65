load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(
    name = "testing",
    testonly = True,
    data = ["//broker/server:brokerd"],
    grpc = True,
    level = 0,
    deps = [
        "//broker/error",
        "//broker/image",
        "//broker/record",
        "//coord/base",
        "//coord/client",
        "//coord/server/testing",
        "//proto/broker/v1:broker_grpc",
        "//proto/broker/v1:broker_proto",
        "//proto/broker/v1:control_grpc",
        "//proto/broker/v1:control_proto",
        "//proto/broker/v1:topics_grpc",
        "//proto/broker/v1:topics_proto",
        "@com_github_grpc_grpc//:grpc++",
    ],
)
