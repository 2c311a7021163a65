load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "http",
    deps = [
        "//coord/base",
        "//coord/runtime",
        "//coord/runtime/tls",
        "@org_gnu_libmicrohttpd//:microhttpd",
    ],
)

folder_tests(deps = [
    ":http",
    "//coord/runtime/tls/testing",
    "@com_github_yhirose_cpp_httplib//:httplib",
])
