load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(
    name = "testing",
    testonly = True,
    grpc = True,
    level = 1,
    deps = [
        "//coord/base",
        "//coord/client",
        "//proto/coord/v1:coord_proto",
    ],
)
