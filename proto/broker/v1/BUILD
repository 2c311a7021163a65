# The broker's API, version 1; the rules of proto/coord/v1 hold.

load("//third_party:proto.bzl", "cc_grpc", "cc_proto")

package(default_visibility = ["//visibility:public"])

cc_proto(
    name = "types_proto",
    srcs = ["types.proto"],
)

SERVICES = [
    "broker",
    "control",
    "group",
    "topics",
]

[cc_proto(
    name = service + "_proto",
    srcs = [service + ".proto"],
    deps = [
        ":types_proto",
        "//proto/coord/v1:error_proto",
    ],
) for service in SERVICES]

[cc_grpc(
    name = service + "_grpc",
    srcs = [service + ".proto"],
    deps = [
        ":%s_proto" % service,
        ":types_proto",
        "//proto/coord/v1:error_proto",
    ],
) for service in SERVICES]

filegroup(
    name = "files",
    srcs = glob(["*.proto"]),
)
