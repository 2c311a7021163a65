# The health service that gRPC defines for all servers.

load("//third_party:proto.bzl", "cc_grpc", "cc_proto")

package(default_visibility = ["//visibility:public"])

cc_proto(
    name = "health_proto",
    srcs = ["health.proto"],
)

cc_grpc(
    name = "health_grpc",
    srcs = ["health.proto"],
    deps = [":health_proto"],
)

filegroup(
    name = "files",
    srcs = glob(["*.proto"]),
)
