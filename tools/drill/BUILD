load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests", "program")

folder_library(
    name = "drill",
    apart = [
        [
            "observer.cc",
            "rules_operator.cc",
        ],
    ],
    grpc = True,
    level = 0,
    deps = [
        "//coord/base",
        "//coord/client",
        "//coord/consensus",
        "//coord/runtime",
        "//proto/coord/v1:admin_proto",
        "//proto/coord/v1:error_proto",
        "//tools/cluster",
        "//tools/cluster:process",
        "//tools/common",
        "//tools/provision",
    ],
)

program(
    name = "quorate-drill",
    srcs = ["main.cc"],
    level = 0,
    deps = [
        "//coord/base",
        "//coord/rpc:steady_waits",
        "//coord/runtime",
        "//tools/common",
        "//tools/drill/outage",
        "//tools/drill/split_brain",
    ],
)

folder_tests(
    deps = [":drill"],
)
