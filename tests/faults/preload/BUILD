load("@quorate_rules_cc//cc:defs.bzl", "cc_binary", "cc_library")
load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests", "program")

folder_library(
    name = "preload",
    testonly = True,
    exclude = [
        "control_block.h",
        "test_program.cc",
        "undo_format.h",
        "library/*",
    ],
    level = 0,
    deps = [
        ":formats",
        "//coord/base",
        "//coord/runtime:file_system",
        "//coord/storage",
    ],
)

program(
    name = "test_program",
    testonly = True,
    srcs = ["test_program.cc"],
    level = 0,
    deps = [
        "//coord/base",
        "//coord/runtime",
        "//coord/runtime:file_system",
    ],
)

# For LD_PRELOAD. It needs the C library alone, so it is compiled without the
# precompiled headers, which would bring the initialisers of other libraries.
cc_binary(
    name = "libfaulty.so",
    testonly = True,
    srcs = [
        "library/clock.cc",
        "library/connect.cc",
        "library/files.cc",
        "library/next.h",
        "library/settings.cc",
        "library/settings.h",
        "library/undo_log.cc",
        "library/undo_log.h",
    ],
    copts = [
        "-fno-exceptions",
        "-fno-rtti",
    ],
    linkopts = ["-Wl,--as-needed"],
    linkshared = True,
    visibility = ["//visibility:public"],
    deps = [":formats"],
)

cc_library(
    name = "formats",
    testonly = True,
    hdrs = [
        "control_block.h",
        "undo_format.h",
    ],
    visibility = ["//visibility:public"],
)

folder_tests(
    size = "large",
    data = [
        ":libfaulty.so",
        ":test_program",
    ],
    grpc = True,
    deps = [
        ":formats",
        ":preload",
        "//broker/server/testing",
        "//tests/end_to_end/client",
    ],
)
