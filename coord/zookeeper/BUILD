load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "zookeeper",
    deps = [
        "//coord/base",
        "//coord/credential",
        "//coord/host",
        "//coord/runtime",
        "//coord/tree",
        "//coord/version",
        "//coord/runtime/tls",
        "//coord/zookeeper/protocol",
        "@com_github_chriskohlhoff_asio//:asio",
        "@com_github_cyrusimap_cyrus_sasl//:sasl2",
        "@krb5//:gssapi",
        "@openssl//:ssl",
    ],
)

folder_tests(
    deps = [
        ":zookeeper",
        "//coord/replica/testing",
        "//coord/runtime/tls/testing",
        "//coord/zookeeper/protocol/testing",
    ],
)
