# A user's program, built with pkg-config, CMake and Bazel.

load("@quorate_rules_cc//cc:defs.bzl", "cc_binary")

cc_binary(
    name = "take_lock",
    srcs = ["take_lock.cc"],
    deps = [
        "//coord/client",
        "//coord/client/recipes",
    ],
)

filegroup(
    name = "files",
    srcs = [
        "CMakeLists.txt",
        "take_lock.cc",
    ],
    visibility = ["//packaging:__pkg__"],
)
