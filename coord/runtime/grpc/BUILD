load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "grpc",
    grpc = True,
    deps = [
        "//coord/base",
        "//coord/runtime",
        "//coord/runtime/tls",
        "@com_github_grpc_grpc//:grpc++",
        "@com_google_protobuf//:protobuf",
    ],
)

folder_tests(
    grpc = True,
    deps = [":grpc"],
)
