load("@quorate_rules_cc//cc:defs.bzl", "cc_library")
load("@quorate_rules_shell//shell:sh_test.bzl", "sh_test")
load("//tests/style:linked_objects.bzl", "linked_objects")

exports_files(
    ["python_test.sh"],
    visibility = [
        "//docs:__pkg__",
        "//packaging/monitoring:__pkg__",
        "//packaging:__pkg__",
        "//tests/bench:__pkg__",
        "//tests/compatibility:__pkg__",
        "//tests/scenarios:__pkg__",
        "//tests/status_page:__pkg__",
        "//tests/zookeeper:__pkg__",
    ],
)

# The libraries that must be pure, with all that they depend on: every other
# library of a pure layer is below one of these.
PURE_LIBRARIES = [
    "//coord/start:plan",
    "//coord/zookeeper/protocol",
]

linked_objects(
    name = "pure_objects",
    deps = PURE_LIBRARIES,
)

sh_test(
    name = "purity_test",
    size = "small",
    srcs = ["python_test.sh"],
    args = [
        "$(rootpath purity.py)",
        "$(rootpaths :pure_objects)",
    ],
    data = [
        "purity.py",
        ":pure_objects",
    ],
)

# The checks must be able to fail.

cc_library(
    name = "impure",
    testonly = True,
    srcs = ["impure.cc"],
    hdrs = ["impure.h"],
    deps = ["@com_google_absl//absl/time"],
)

# As a pure library would be that depends on an impure one.
cc_library(
    name = "depends_on_impure",
    testonly = True,
    deps = [":impure"],
)

linked_objects(
    name = "impure_objects",
    testonly = True,
    deps = [":depends_on_impure"],
)

sh_test(
    name = "purity_self_test",
    size = "small",
    srcs = ["python_test.sh"],
    args = [
        "$(rootpath purity_self_test.py)",
        "$(rootpaths :impure_objects)",
    ],
    data = [
        "purity.py",
        "purity_self_test.py",
        ":impure_objects",
    ],
)

sh_test(
    name = "style_test",
    size = "small",
    srcs = ["python_test.sh"],
    args = ["$(rootpath style_test.py)"],
    data = [
        "style_test.py",
        "//tools:style",
    ],
)
