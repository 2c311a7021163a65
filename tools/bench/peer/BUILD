load("//third_party:proto.bzl", "cc_proto")
load("//tools/build_rules:defs.bzl", "folder_library", "program")

folder_library(
    name = "peer",
    exclude = ["peer_load.cc"],
    grpc = True,
    deps = [
        ":etcd_proto",
        "//coord/base",
        "//coord/runtime",
        "//tools/bench",
        "//tools/zookeeper/wire",
    ],
)

program(
    name = "peer_load",
    srcs = ["peer_load.cc"],
    deps = [
        ":peer",
        "//coord/base",
        "//coord/runtime",
        "//tools/bench",
        "//tools/common",
    ],
)

cc_proto(
    name = "etcd_proto",
    srcs = ["etcd.proto"],
)
