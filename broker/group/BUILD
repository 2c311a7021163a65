load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "group",
    alone = ["group_coordinator.cc"],
    deps = [
        "//broker/controller",
        "//broker/error",
        "//broker/image",
        "//coord/base",
        "//coord/client",
        "//coord/runtime",
    ],
)

folder_tests(
    deps = [
        ":group",
        "//tests/end_to_end/client",
    ],
)
