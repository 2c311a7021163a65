load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "testing",
    testonly = True,
    grpc = True,
    level = 0,
    deps = [
        "//coord/base",
        "//coord/consensus",
        "//coord/host",
        "//coord/replica",
        "//coord/replica/testing",
        "//coord/rpc",
        "//coord/runtime",
        "//coord/runtime/tls",
        "//proto/coord/v1:coord_grpc",
        "//proto/coord/v1:coord_proto",
        "//proto/coord/v1:error_proto",
        "//proto/coord/v1:rpc_status_proto",
        "@com_github_grpc_grpc//:grpc++",
    ],
)

folder_tests(
    grpc = True,
    deps = [
        ":testing",
        "//coord/runtime/tls/testing",
        "//proto/coord/v1:admin_grpc",
        "//proto/coord/v1:peer_grpc",
    ],
)
