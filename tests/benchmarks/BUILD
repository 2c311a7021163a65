load("@quorate_rules_shell//shell:sh_test.bzl", "sh_test")
load("//tools/build_rules:defs.bzl", "program")

# tools/benchmark runs this. It has the allocator of coordd.
program(
    name = "benchmarks",
    testonly = True,
    srcs = glob(["*.cc"]),
    grpc = True,
    additional_linker_inputs = ["@gperftools//:tcmalloc_is_installed"],
    linkopts = ["-l:libtcmalloc_minimal.so.4"],
    deps = [
        "//broker/log",
        "//broker/record",
        "//coord/base",
        "//coord/client",
        "//coord/client/testing",
        "//coord/consensus",
        "//coord/consensus/testing",
        "//coord/replica",
        "//coord/rpc/codec",
        "//coord/runtime",
        "//coord/runtime:file_system",
        "//coord/storage",
        "//coord/tree",
        "//coord/zookeeper/protocol",
        "//proto/coord/v1:coord_proto",
        "//proto/coord/v1:peer_proto",
        "@com_github_google_benchmark//:benchmark_main",
        "@com_google_protobuf//:protobuf",
    ],
)

# Runs one iteration of each. A benchmark checks that its work succeeds.
# That can take over a minute on a slow machine, beside other tests.
sh_test(
    name = "once_test",
    size = "medium",
    srcs = [":benchmarks"],
    args = ["--benchmark_min_time=0"],
)
