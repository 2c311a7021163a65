# For LD_PRELOAD. It needs the C library alone, so it is compiled without the
# precompiled headers, which would bring the initialisers of other libraries.
cc_binary(
    name = "libquorate-partition.so",
    srcs = ["partition.cc"],
    copts = [
        "-fno-exceptions",
        "-fno-rtti",
    ],
    linkopts = ["-Wl,--as-needed"],
    linkshared = True,
    visibility = ["//visibility:public"],
    deps = [":side_table"],
)

cc_library(
    name = "side_table",
    hdrs = ["side_table.h"],
    visibility = ["//tools/cluster:__pkg__"],
)
