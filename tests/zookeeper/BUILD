# ZooKeeper's own clients and servers, as Debian ships them; see README.md.

load("@quorate_rules_shell//shell:sh_test.bzl", "sh_test")
load("//tools/build_rules:defs.bzl", "test")

# Needs a server, so clients_test runs it.
test(
    name = "c_client",
    srcs = ["c_client.cc"],
    tags = ["manual"],
    deps = ["@org_apache_zookeeper//:zookeeper_mt"],
)

PROGRAMS = [
    "//tools/quorate",
    "//coord/server:coordd",
]

[
    sh_test(
        name = name,
        # These two start many JVMs, one after the other.
        size = "large" if name in ("secured_test", "way_back_test") else "medium",
        srcs = ["//tests/style:python_test.sh"],
        args = ["$(rootpath %s)" % file for file in [name + ".py"] + PROGRAMS + more],
        data = [
            name + ".py",
            "servers.py",
        ] + PROGRAMS + more,
    )
    for name, more in {
        "bad_input_test": [],
        "clients_test": [
            ":c_client",
            "JavaClients.java",
        ],
        "compatibility_test": [],
        "import_test": [],
        "logins_test": [],
        "memory_test": [],
        "monitoring_test": [],
        "move_test": [],
        "secured_test": ["Verdicts.java"],
        "tls_test": [],
        "way_back_test": [],
    }.items()
]

exports_files(["servers.py"])
