load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "import",
    alone = ["log_file.cc"],
    level = 1,
    deps = [
        "//coord/base",
        "//coord/consensus",
        "//coord/offline",
        "//coord/replica",
        "//coord/runtime:file_system",
        "//coord/tree",
        "//coord/zookeeper/protocol",
        "@com_github_google_snappy//:snappy",
        "@zlib",
    ],
)

folder_tests(
    deps = [
        ":import",
        "//coord/storage/testing",
        "//coord/zookeeper/import/testing",
    ],
)
