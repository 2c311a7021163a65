load("@quorate_libraries//:options.bzl", "LIBRARY_COPTS")
load("@quorate_rules_cc//cc:defs.bzl", "cc_binary", "cc_library")

# For LD_PRELOAD, so it is compiled without the precompiled headers.
cc_binary(
    name = "libquorate-partition.so",
    srcs = ["partition.cc"],
    copts = LIBRARY_COPTS,
    linkopts = ["-Wl,--as-needed"],
    linkshared = True,
    visibility = ["//visibility:public"],
    deps = [
        ":side_table",
        "@com_github_grpc_grpc//:grpc++",
    ],
)

cc_library(
    name = "side_table",
    hdrs = ["side_table.h"],
    visibility = ["//tools/cluster:__pkg__"],
)
