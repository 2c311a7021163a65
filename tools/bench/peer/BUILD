load("//third_party:proto.bzl", "cc_proto")
load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests", "program")

folder_library(
    name = "peer",
    exclude = ["peer_load.cc"],
    grpc = True,
    deps = [
        ":etcd_proto",
        "//coord/base",
        "//coord/runtime",
        "//coord/zookeeper/protocol",
        "//tools/bench",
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

folder_tests(
    deps = [":peer"],
)

cc_proto(
    name = "etcd_proto",
    srcs = ["etcd.proto"],
)
