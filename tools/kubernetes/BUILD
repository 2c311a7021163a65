load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests", "program")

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

program(
    name = "quorate-pod",
    srcs = ["main.cc"],
    grpc = True,
    level = 1,
    deps = [
        ":kubernetes",
        "//coord/base",
        "//coord/client",
        "//coord/runtime",
        "//coord/runtime/grpc",
        "//coord/runtime/tls",
        "//third_party/grpc_compat:steady_waits",
        "//tools/common",
        "//tools/common:first_process",
        "//tools/provision",
    ],
)

folder_tests(
    grpc = True,
    deps = [
        ":kubernetes",
        "//tools/provision/testing",
    ],
)
