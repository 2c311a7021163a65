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

# The stubs share most of their templates, so they compile faster together.
cc_grpc(
    name = "services_grpc",
    srcs = [service + ".proto" for service in SERVICES],
    deps = [":%s_proto" % service for service in SERVICES] + [
        ":types_proto",
        "//proto/coord/v1:error_proto",
    ],
)

[alias(
    name = service + "_grpc",
    actual = ":services_grpc",
) for service in SERVICES]

filegroup(
    name = "files",
    srcs = glob(["*.proto"]),
)
