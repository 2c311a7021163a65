load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "holders",
    testonly = True,
    grpc = True,
    level = 1,
    deps = [
        "//coord/base",
        "//coord/client",
        "//coord/replica",
        "//coord/rpc/codec",
        "//coord/tree",
        "//proto/coord/v1:coord_proto",
        "//tests/simulation/common",
        "//tests/simulation/member",
    ],
)

folder_tests(
    grpc = True,
    deps = [
        ":holders",
        "//tests/support",
    ],
)
