load("@quorate_rules_shell//shell:sh_test.bzl", "sh_test")

exports_files(["browser.py"])

PROGRAMS = [
    "//tools/quorate",
    "//coord/server:coordd",
    "//broker/server:brokerd",
]

sh_test(
    name = "page_test",
    size = "medium",
    srcs = ["//tests/style:python_test.sh"],
    args = ["$(rootpath %s)" % file for file in ["page_test.py"] + PROGRAMS],
    data = [
        "browser.py",
        "page_test.py",
    ] + PROGRAMS,
)
