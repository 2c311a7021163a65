load("@quorate_rules_shell//shell:sh_test.bzl", "sh_test")
load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "site",
    testonly = True,
    grpc = True,
    level = 0,
    deps = [
        "//broker/client",
        "//broker/image",
        "//coord/base",
        "//coord/client",
        "//coord/runtime",
        "//coord/runtime/tls",
        "//coord/storage",
        "//proto/coord/v1:admin_proto",
        "//tests/faults/links",
        "//tests/faults/preload",
        "//tools/cluster",
        "//tools/cluster:process",
        "//tools/common",
    ],
)

folder_tests(
    data = [
        "//broker/server:brokerd",
        "//coord/server:coordd",
        "//tests/faults/preload:libfaulty.so",
    ],
    grpc = True,
    deps = [":site"],
)

# The same program again, because a process cannot leave its namespace.
sh_test(
    name = "site_in_namespaces_test",
    size = "medium",
    srcs = [":test"],
    args = ["--gtest_filter=SiteTest.ALeader*"],
    env = {"QUORATE_NAMESPACES": "1"},
)
