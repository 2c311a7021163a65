load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(
    name = "grpc",
    grpc = True,
    deps = ["@com_github_grpc_grpc//:grpc++"],
)
