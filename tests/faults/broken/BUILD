load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests", "program")

folder_library(
    name = "broken",
    testonly = True,
    exclude = [
        "brokerd_breakages.cc",
        "coordd_breakages.cc",
    ],
    level = 1,
)

# The objects of the real coordd, with some functions replaced by the linker.
program(
    name = "coordd_broken",
    testonly = True,
    srcs = ["coordd_breakages.cc"],
    level = 1,
    linkopts = [
        "-Wl,--wrap=_ZN7quorate4tree11Outstanding7PrepareENS_9consensus4ZxidERKNS0_7RequestE",
        "-Wl,--wrap=_ZN7quorate7replica11ReadBatches4JoinENS0_12ConnectionIdE",
        "-Wl,--wrap=_ZN7quorate7replica8Proposer4TakeERNS0_16ForwardedRequestEl",
        "-Wl,--wrap=_ZN7quorate7storage13MemberStorage4SyncEv",
        "-Wl,--wrap=_ZNK7quorate4tree4Tree12EphemeralsOfB5cxx11ENS0_9SessionIdE",
        "-Wl,--wrap=_ZNK7quorate9consensus13Configuration5EnterERKNS0_16MembershipChangeE",
    ] + [
        "-Wl,--wrap=" + name % namespace
        for name in [
            "_ZN7quorate4tree7Watches4FireEN4absl7%s4SpanIKNS0_9TreeEventEEE",
            "_ZNK7quorate4tree5Reads6ExistsEN4absl7%s11string_viewEb",
            "_ZN7quorate7replica12WatchHistory5AfterENS_9consensus4ZxidEN4absl7%s11string_viewENS_4tree9WatchKindE",
        ]
        # Abseil's inline namespace in Debian 12 and 13.
        for namespace in ["debian3", "debian7"]
    ],
    deps = [
        ":broken",
        "//coord/base",
        "//coord/consensus",
        "//coord/replica",
        "//coord/server:main",
        "//coord/storage",
        "//coord/tree",
    ],
)

# The objects of the real brokerd, with some functions replaced by the linker.
program(
    name = "brokerd_broken",
    testonly = True,
    srcs = ["brokerd_breakages.cc"],
    level = 1,
    linkopts = [
        "-Wl,--wrap=_ZN7quorate6broker16PartitionReplica5AwaitEmlb",
        "-Wl,--wrap=_ZNK7quorate6broker13ProducerTable5CheckERKNS0_11BatchHeaderE",
    ],
    deps = [
        ":broken",
        "//broker/partition",
        "//broker/record",
        "//broker/server:main",
    ],
)

folder_tests(
    size = "large",
    data = [
        ":brokerd_broken",
        ":coordd_broken",
        "//tests/faults/preload:libfaulty.so",
    ],
    grpc = True,
    deps = [
        "//broker/server/testing",
        "//tests/end_to_end/client",
        "//tests/faults/preload",
    ],
)
