load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests")

folder_library(
    name = "provision",
    alone = [
        "contact.cc",
        "set_limit.cc",
    ],
    grpc = True,
    level = 1,
    deps = [
        "//coord/base",
        "//coord/client",
        "//coord/consensus",
        "//coord/runtime",
        "//coord/runtime:hex",
        "//proto/coord/v1:admin_proto",
        "//proto/coord/v1:error_proto",
        "//tools/common",
        "@com_google_protobuf//:protobuf",
    ],
)

folder_tests(
    grpc = True,
    optimised = [
        "planner_property_test.cc",
        "playbook_test.cc",
    ],
    deps = [
        ":provision",
        "//tests/support",
        "//tools/provision/testing",
    ],
)
