# The manual, and the tests that keep it correct.

# End-to-end tests run the commands on these pages.
exports_files(
    [
        "api.md",
        "deploy.md",
        "drills.md",
        "operations.md",
        "testing.md",
        "tour.md",
        "zookeeper.md",
    ],
    visibility = ["//tests/end_to_end:__pkg__"],
)

filegroup(
    name = "manual",
    srcs = glob([
        "*.md",
        "*.png",
        "generate_*.py",
        "reference/*.md",
    ]),
    visibility = ["//packaging:__pkg__"],
)

PROGRAMS = [
    "//broker/server:brokerd",
    "//coord/server:coordd",
    "//tools/quorate",
]

sh_test(
    name = "reference_test",
    size = "medium",
    srcs = ["//tests/style:python_test.sh"],
    args = ["$(rootpath %s)" % file for file in ["reference_test.py"] + PROGRAMS],
    data = [
        "generate_reference.py",
        "reference_test.py",
    ] + glob(["reference/*.md"]) + PROGRAMS,
)

# A link may point to any file, so this test reads the source tree itself and
# its result is never cached.
sh_test(
    name = "links_test",
    size = "small",
    srcs = ["//tests/style:python_test.sh"],
    args = ["$(rootpath links_test.py)"],
    data = ["links_test.py"],
    tags = [
        "external",
        "local",
    ],
)
