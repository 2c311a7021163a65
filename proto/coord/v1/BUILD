# The API, version 1. Nothing here is ever given another meaning; what changes
# the meaning of bytes on the wire becomes v2.

load("//third_party:proto.bzl", "cc_grpc", "cc_proto")

package(default_visibility = ["//visibility:public"])

cc_proto(
    name = "error_proto",
    srcs = ["error.proto"],
)

cc_proto(
    name = "rpc_status_proto",
    srcs = ["rpc_status.proto"],
)

cc_proto(
    name = "tree_proto",
    srcs = ["tree.proto"],
)

cc_proto(
    name = "coord_proto",
    srcs = ["coord.proto"],
    deps = [
        ":error_proto",
        ":tree_proto",
    ],
)

cc_proto(
    name = "admin_proto",
    srcs = ["admin.proto"],
    deps = [":error_proto"],
)

# The stubs share most of their templates, so they compile faster together.
cc_grpc(
    name = "client_grpc",
    srcs = [
        "admin.proto",
        "coord.proto",
    ],
    deps = [
        ":admin_proto",
        ":coord_proto",
        ":error_proto",
        ":tree_proto",
    ],
)

[alias(
    name = name,
    actual = ":client_grpc",
) for name in [
    "admin_grpc",
    "coord_grpc",
]]

cc_proto(
    name = "peer_proto",
    srcs = ["peer.proto"],
    deps = [
        ":error_proto",
        ":tree_proto",
    ],
)

cc_grpc(
    name = "peer_grpc",
    srcs = ["peer.proto"],
    deps = [
        ":error_proto",
        ":peer_proto",
        ":tree_proto",
    ],
)

filegroup(
    name = "files",
    srcs = glob(["*.proto"]),
)
