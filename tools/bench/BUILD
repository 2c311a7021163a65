load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "bench",
    apart = [
        [
            "load.cc",
            "net/grpc_connection.cc",
        ],
    ],
    deps = [
        "//coord/base",
        "//coord/client",
        "//coord/runtime",
        "//coord/runtime/tls",
        "//proto/coord/v1:coord_proto",
        "//proto/coord/v1:error_proto",
        "//proto/coord/v1:tree_proto",
        "//tools/common",
        "@com_github_nghttp2_nghttp2//:nghttp2",
        "@com_google_protobuf//:protobuf",
        "@openssl//:ssl",
    ],
)

folder_tests(
    grpc = True,
    deps = [":bench"],
)
