load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests", "library")

folder_library(
    name = "cluster",
    exclude = [
        "cluster_ensembles.*",
        "cluster_file.*",
        "process.*",
    ],
    grpc = True,
    level = 1,
    deps = [
        ":cluster_file",
        "//broker/client",
        "//broker/image",
        "//coord/base",
        "//coord/client",
        "//coord/consensus",
        "//coord/offline",
        "//coord/replica",
        "//coord/runtime",
        "//coord/runtime:file_system",
        "//coord/storage",
        "//proto/coord/v1:admin_proto",
        "//tools/common",
        "//tools/provision",
        "//tools/quorate:context",
        "@com_github_nlohmann_json//:json",
    ],
)

library(
    name = "cluster_file",
    srcs = [
        "cluster_file.cc",
        "cluster_ensembles.cc",
        "process.cc",
    ],
    hdrs = [
        "cluster_file.h",
        "cluster_ensembles.h",
        "process.h",
    ],
    level = 1,
    deps = [
        "//coord/base",
        "//coord/runtime",
        "//coord/runtime:file_system",
        "//coord/storage",
        "//tools/common",
        "@com_github_nlohmann_json//:json",
    ],
)

folder_tests(
    separate = [
        "local_cluster_test.cc",
        "process_test.cc",
    ],
    deps = [
        ":cluster",
        ":cluster_file",
        "//coord/base",
        "//coord/runtime",
        "//coord/runtime:file_system",
        "//coord/storage",
        "//tools/common",
        "@com_github_nlohmann_json//:json",
    ],
)
