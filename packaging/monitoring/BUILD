# Alert rules for Prometheus and a dashboard for Grafana; see docs/monitoring.md.

load("@quorate_rules_shell//shell:sh_test.bzl", "sh_test")

filegroup(
    name = "files",
    srcs = [
        "alerts.yml",
        "dashboard.json",
    ],
    visibility = ["//packaging:__pkg__"],
)

PROGRAMS = [
    "//tools/quorate",
    "//coord/server:coordd",
    "//broker/server:brokerd",
    "//tests/faults/preload:libfaulty.so",
]

sh_test(
    name = "monitoring_test",
    size = "medium",
    srcs = ["//tests/style:python_test.sh"],
    args = ["$(rootpath %s)" % file for file in ["monitoring_test.py"] + PROGRAMS],
    data = [
        "alerts_test.yml",
        "monitoring_test.py",
        ":files",
        "//packaging:helm/quorate/templates/monitoring.yaml",
    ] + PROGRAMS,
)
