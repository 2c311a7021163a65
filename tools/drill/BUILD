load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests", "library", "program")

folder_library(
    name = "drill",
    exclude = ["flags.*"],
    grpc = True,
    level = 1,
    deps = [
        ":flags",
        "//coord/base",
        "//coord/client",
        "//coord/consensus",
        "//coord/runtime",
        "//proto/coord/v1:admin_proto",
        "//proto/coord/v1:error_proto",
        "//tools/cluster",
        "//tools/common",
        "//tools/provision",
    ],
)

# The only part of this folder that `quorate` links.
library(
    name = "flags",
    srcs = ["flags.cc"],
    hdrs = ["flags.h"],
    level = 0,
    deps = ["//coord/runtime"],
)

program(
    name = "quorate-drill",
    srcs = ["main.cc"],
    level = 0,
    deps = [
        ":flags",
        "//coord/base",
        "//coord/rpc:steady_waits",
        "//coord/runtime",
        "//tools/common",
        "//tools/drill/outage",
        "//tools/drill/split_brain",
    ],
)

folder_tests(
    deps = [
        ":drill",
        "//tools/common",
    ],
)
