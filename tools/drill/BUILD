load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "drill",
    level = 1,
    deps = [
        "//coord/base",
        "//coord/client",
        "//coord/consensus",
        "//proto/coord/v1:admin_proto",
        "//proto/coord/v1:error_proto",
        "//tools/cluster",
        "//tools/common",
        "//tools/provision",
    ],
)

folder_tests(
    deps = [
        ":drill",
        "//tools/common",
    ],
)
