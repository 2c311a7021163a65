load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

# See coord/base/server_guard.h.
GUARDED = [
    "reads/read_batches.cc",
    "watches/watch_history.cc",
    "writes/proposer.cc",
]

exports_files(GUARDED)

folder_library(
    name = "replica",
    apart = [
        GUARDED,
        [
            "record_codec.cc",
            "writes/txn_bound.cc",
        ],
    ],
    deps = [
        "//coord/base",
        "//coord/consensus",
        "//coord/runtime:file_system",
        "//coord/storage",
        "//coord/tree",
        "@com_github_cyan4973_xxhash//:xxhash",
        "@openssl//:crypto",
    ],
)

folder_tests(
    size = "large",
    alone = ["recovery_test.cc"],
    shard_count = 4,  # Under ASan it takes minutes, and starts last.
    deps = [
        ":replica",
        "//coord/consensus/testing",
        "//coord/replica/testing",
        "//coord/storage/testing",
        "//coord/tree/testing",
        "//tests/support",
    ],
)
