load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(
    name = "support",
    testonly = True,
    level = 1,
    deps = ["@com_google_googletest//:gtest"],
)
