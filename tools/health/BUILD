load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "health",
    grpc = True,
    level = 1,
    deps = [
        "//coord/base",
        "//coord/client",
        "//coord/consensus",
        "//coord/runtime",
        "//proto/coord/v1:admin_proto",
        "//tools/common",
        "//tools/provision",
    ],
)

folder_tests(
    grpc = True,
    deps = [":health"],
)
