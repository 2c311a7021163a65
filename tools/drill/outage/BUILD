load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "outage",
    level = 0,
    deps = [
        "//broker/client",
        "//broker/dlq",
        "//broker/error",
        "//broker/image",
        "//broker/processor",
        "//coord/base",
        "//coord/client",
        "//proto/coord/v1:admin_proto",
        "//tools/cluster",
        "//tools/cluster:process",
        "//tools/common",
        "//tools/drill",
        "@openssl//:crypto",
        "@sqlite//:sqlite3",
    ],
)

folder_tests(
    deps = [
        ":outage",
        "//tools/drill/outage/testing",
    ],
)
