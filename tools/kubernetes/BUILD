load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "kubernetes",
    grpc = True,
    level = 1,
    deps = [
        "//coord/base",
        "//coord/client",
        "//coord/consensus",
        "//coord/offline",
        "//coord/runtime",
        "//coord/runtime:file_system",
        "//coord/runtime/tls",
        "//coord/storage",
        "//proto/coord/v1:admin_proto",
        "//tools/cluster",
        "//tools/common",
        "//tools/provision",
        "@com_github_yhirose_cpp_httplib//:httplib",
    ],
)

folder_tests(
    grpc = True,
    deps = [":kubernetes"],
)
