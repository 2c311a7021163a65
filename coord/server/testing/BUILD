load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(
    name = "testing",
    testonly = True,
    level = 0,
    deps = [
        "//coord/base",
        "//tools/cluster:process",
        "@com_github_yhirose_cpp_httplib//:httplib",
    ],
)
