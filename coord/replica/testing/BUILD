load("//tools/build_rules:defs.bzl", "folder_library", "library")

folder_library(
    name = "testing",
    testonly = True,
    exclude = ["unshare.h"],
    level = 1,
    deps = [
        ":unshare",
        "//coord/base",
        "//coord/consensus",
        "//coord/replica",
        "//coord/storage",
        "//coord/tree",
    ],
)

library(
    name = "unshare",
    testonly = True,
    hdrs = ["unshare.h"],
    deps = ["//coord/replica"],
)
