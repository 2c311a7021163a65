load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests", "library", "program", "test")

# The simulators link it too.
library(
    name = "ordered_start",
    srcs = ["ordered_start.cc"],
    hdrs = ["ordered_start.h"],
)

folder_library(
    name = "server",
    exclude = [
        "ordered_start.cc",
        "ordered_start.h",
    ],
    grpc = True,
    level = 1,
    deps = [
        ":ordered_start",
        "//coord/base",
        "//coord/consensus",
        "//coord/credential",
        "//coord/host",
        "//coord/offline",
        "//coord/replica",
        "//coord/rpc",
        "//coord/runtime",
        "//coord/runtime:file_system",
        "//coord/runtime:server_flags",
        "//coord/runtime/grpc",
        "//coord/runtime/http",
        "//coord/runtime/tls",
        "//coord/server/status",
        "//coord/start",
        "//coord/start:plan",
        "//coord/storage",
        "//coord/tree",
        "//coord/version",
        "//coord/zookeeper",
        "//coord/zookeeper/import",
        "//coord/zookeeper/protocol",
        "@com_github_jupp0r_prometheus_cpp//core",
        "@systemd//:libsystemd",
    ],
)

library(
    name = "main",
    srcs = ["main.cc"],
    level = 1,
    deps = [
        ":server",
        "//coord/runtime",
        "//third_party/grpc_compat:operation_tags",
        "//third_party/grpc_compat:steady_waits",
    ],
)

# tcmalloc: a write is a few dozen small objects that one thread allocates and
# another frees.
program(
    name = "coordd",
    additional_linker_inputs = ["@gperftools//:tcmalloc_is_installed"],
    linkopts = ["-l:libtcmalloc_minimal.so.4"],
    deps = [":main"],
)

test(
    name = "coordd_test",
    size = "medium",
    srcs = glob(["coordd*_test.cc"]),
    data = [":coordd"],
    deps = [
        ":server",
        "//coord/runtime/tls/testing",
        "//coord/server/testing",
        "@com_github_yhirose_cpp_httplib//:httplib",
    ],
)

folder_tests(
    data = ["//proto/coord/v1:files"],
    exclude = ["coordd*_test.cc"],
    deps = [
        ":server",
        "//coord/storage/testing",
    ],
)
