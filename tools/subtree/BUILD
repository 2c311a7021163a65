load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "subtree",
    level = 1,
    deps = [
        "//broker/image",
        "//coord/base",
        "//coord/client",
        "//coord/client/recipes",
        "//coord/credential",
        "//coord/offline",
        "//coord/runtime",
        "//coord/runtime:file_system",
        "//coord/tree",
        "//tools/cluster",
        "//tools/common",
    ],
)

folder_tests(
    deps = [
        ":subtree",
        "//tools/subtree/testing",
    ],
)
