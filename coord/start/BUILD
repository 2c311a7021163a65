load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests", "library")

# The core simulator links the second one; see //coord/consensus.
[
    library(
        name = "plan" + variant,
        testonly = variant != "",
        srcs = glob(
            ["plan/*.cc"],
            exclude = ["plan/*_test.cc"],
        ),
        hdrs = glob(["plan/*.h"]),
        level = 1,
        deps = [
            "//coord/base",
            "//coord/consensus:consensus" + variant,
        ],
    )
    for variant in [
        "",
        "_mutable",
    ]
]

folder_library(
    name = "start",
    exclude = ["plan/**"],
    level = 1,
    deps = [
        ":plan",
        "//coord/base",
        "//coord/consensus",
        "//coord/offline",
        "//coord/replica",
        "//coord/runtime",
        "//coord/runtime:file_system",
        "//coord/storage",
        "//coord/zookeeper/import",
    ],
)

folder_tests(
    deps = [
        ":start",
        "//coord/storage/testing",
    ],
)
