load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests", "library")

folder_library(
    name = "runtime",
    exclude = [
        "file_system.*",
        "hex.h",
        "server_flags.cc",
        "stop_signals.*",
        "storage_error.*",
    ],
    deps = [
        ":file_system",
        "//coord/base",
        "@com_github_cliutils_cli11//:cli11",
        "@com_github_gabime_spdlog//:spdlog",
        "@com_github_nemtrif_utfcpp//:utfcpp",
        "@com_github_nlohmann_json//:json",
    ],
)

# What only the servers use. Separate, because only they may depend on the version.
library(
    name = "server_flags",
    srcs = [
        "server_flags.cc",
        "stop_signals.cc",
    ],
    hdrs = ["stop_signals.h"],
    deps = [
        ":runtime",
        "//coord/base",
        "//coord/version",
    ],
)

library(
    name = "hex",
    hdrs = ["hex.h"],
)

# The only part that the pure layers may use.
library(
    name = "file_system",
    srcs = [
        "file_system.cc",
        "storage_error.cc",
    ],
    hdrs = [
        "file_system.h",
        "storage_error.h",
    ],
)

folder_tests(
    separate = [
        "listener_test.cc",
        "open_files_test.cc",
        "posix_file_system_test.cc",
        "signal_thread_test.cc",
    ],
    deps = [
        ":runtime",
        ":server_flags",
        "//coord/storage",
        "//tests/support",
    ],
)
