load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "credential",
    deps = ["@openssl//:crypto"],
)

folder_tests(
    deps = [":credential"],
)
