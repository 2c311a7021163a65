# Measurements of whole ensembles, run by hand. Here only what can be tested.

load("@quorate_rules_shell//shell:sh_test.bzl", "sh_test")

package(default_visibility = ["//visibility:private"])

licenses(["notice"])

sh_test(
    name = "bench_works_test",
    size = "small",
    srcs = ["//tests/style:python_test.sh"],
    args = ["$(rootpath bench_works_test.py)"],
    data = [
        "bench_works_test.py",
        "compare",
        "compare_catch_up.py",
        "compare_condition_works.py",
        "compare_conditions.py",
        "compare_report.py",
        "compare_systems.py",
        "compare_works.py",
        "//tests/zookeeper:servers.py",
    ],
)

sh_test(
    name = "compare_report_test",
    size = "small",
    srcs = ["//tests/style:python_test.sh"],
    args = ["$(rootpath compare_report_test.py)"],
    data = [
        "compare_catch_up.py",
        "compare_condition_works.py",
        "compare_conditions.py",
        "compare_report.py",
        "compare_report_test.py",
        "compare_systems.py",
        "compare_works.py",
        "//tests/zookeeper:servers.py",
    ],
)
