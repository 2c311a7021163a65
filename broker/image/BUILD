load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "image",
    alone = ["image_codec.cc"],
    aliases = [
        "cluster_image",
        "image_codec",
        "rules",
        "znodes",
    ],
    grpc = True,
    deps = [
        "//broker/error",
        "//coord/base",
        "//coord/client",
        "//coord/runtime",
        "//proto/broker/v1:types_proto",
    ],
)

folder_tests(
    grpc = True,
    deps = [":image"],
)
