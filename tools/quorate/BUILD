load("//tools/build_rules:defs.bzl", "folder_tests", "library", "program")

library(
    name = "context",
    srcs = [
        "context.cc",
        "destination.cc",
        "ensemble_evidence.cc",
        "no_quorum.cc",
        "one_ensemble.cc",
        "pin_file.cc",
    ],
    hdrs = [
        "context.h",
        "destination.h",
        "ensemble_evidence.h",
        "no_quorum.h",
        "one_ensemble.h",
        "pin_file.h",
    ],
    grpc = True,
    level = 1,
    deps = [
        "//broker/client",
        "//coord/base",
        "//coord/client",
        "//coord/runtime",
        "//coord/runtime:hex",
        "//coord/runtime/tls",
        "//proto/coord/v1:admin_proto",
        "//tools/cluster",
        "//tools/cluster:process",
        "//tools/common",
        "@com_github_grpc_grpc//:grpc++",
    ],
)

# Loading gRPC's shared libraries would take longer than most commands do. It
# uses the C library's malloc, because tcmalloc takes 4 ms to start.
program(
    name = "quorate",
    srcs = ["main.cc"],
    grpc = True,
    level = 1,
    additional_linker_inputs = [
        "//third_party:archives",
        "//third_party:static_link_options",
    ],
    linkopts = ["-Wl,@$(location //third_party:static_link_options)"],
    deps = [
        ":context",
        "//coord/base",
        "//coord/runtime",
        "//coord/runtime/grpc",
        "//coord/version",
        "//third_party/grpc_compat:steady_waits",
        "//tools/common",
        "//tools/common:first_process",
        "//tools/quorate/shell",
        "//tools/quorate/verbs",
    ],
)

folder_tests(
    grpc = True,
    deps = [":context"],
)
