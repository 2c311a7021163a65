load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(
    name = "testing",
    testonly = True,
    grpc = True,
    level = 1,
    deps = [
        "//coord/base",
        "//coord/consensus",
        "//coord/rpc/codec",
        "//proto/coord/v1:admin_proto",
        "//proto/coord/v1:error_proto",
        "//tools/provision",
    ],
)
