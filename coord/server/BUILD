load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests", "library", "program", "test")

folder_library(
    name = "server",
    exclude = ["accept.cc"],
    deps = [
        "//coord/base",
        "//coord/consensus",
        "//coord/host",
        "//coord/replica",
        "//coord/rpc",
        "//coord/runtime",
        "//coord/runtime:file_system",
        "//coord/storage",
        "@com_github_cliutils_cli11//:cli11",
        "@com_github_jupp0r_prometheus_cpp//core",
    ],
)

library(
    name = "accept",
    srcs = ["accept.cc"],
    alwayslink = True,
    deps = ["//coord/runtime"],
)

library(
    name = "main",
    srcs = ["main.cc"],
    deps = [
        ":accept",
        ":server",
        "//coord/rpc:operation_tags",
        "//coord/rpc:steady_waits",
        "//coord/rpc:window_updates",
        "//coord/runtime",
    ],
)

# tcmalloc: a write is a few dozen small objects that one thread allocates and
# another frees.
program(
    name = "coordd",
    linkopts = ["-l:libtcmalloc_minimal.so.4"],
    deps = [":main"],
)

test(
    name = "accept_test",
    size = "small",
    srcs = ["accept_test.cc"],
    deps = [
        ":accept",
        "//coord/runtime",
        "//coord/runtime:file_system",
    ],
)

folder_tests(
    args = ["$(rootpath :coordd)"],
    data = [":coordd"],
    exclude = ["accept_test.cc"],
    separate = [
        "coordd_start_test.cc",
        "coordd_test.cc",
        "coordd_unsafe_test.cc",
    ],
    deps = [
        ":server",
        "//coord/base",
        "//coord/consensus",
        "//coord/host",
        "//coord/replica",
        "//coord/runtime",
        "//coord/runtime:file_system",
        "//coord/server/testing",
        "//coord/storage/testing",
        "//proto/coord/v1:admin_grpc",
        "//proto/coord/v1:admin_proto",
        "//proto/coord/v1:coord_grpc",
        "//proto/coord/v1:coord_proto",
        "@com_github_grpc_grpc//:grpc++",
        "@com_github_yhirose_cpp_httplib//:httplib",
    ],
)
