load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "outage",
    level = 1,
    deps = [
        "//broker/client",
        "//broker/dlq",
        "//broker/error",
        "//broker/image",
        "//broker/processor",
        "//coord/client",
        "//proto/coord/v1:admin_proto",
        "//tools/cluster",
        "//tools/common",
        "//tools/drill",
        "//tools/quorate:context",
        "@com_github_nlohmann_json//:json",
        "@openssl//:crypto",
        "@sqlite//:sqlite3",
    ],
)

folder_tests(
    deps = [
        ":outage",
        "//broker/client",
        "//tools/common",
        "//tools/drill",
        "//tools/drill/outage/testing",
        "@com_github_nlohmann_json//:json",
        "@sqlite//:sqlite3",
    ],
)
