load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "codec",
    alone = [
        "consensus_decode.cc",
        "replica_codec.cc",
        "request_codec.cc",
    ],
    grpc = True,
    deps = [
        "//coord/base",
        "//coord/consensus",
        "//coord/credential",
        "//coord/replica",
        "//coord/runtime",
        "//coord/storage",
        "//coord/tree",
        "//proto/coord/v1:admin_proto",
        "//proto/coord/v1:coord_proto",
        "//proto/coord/v1:error_proto",
        "//proto/coord/v1:peer_proto",
        "//proto/coord/v1:tree_proto",
    ],
)

folder_tests(
    grpc = True,
    deps = [
        ":codec",
        "//coord/rpc/codec/testing",
    ],
)
