"""The programs and rules that the end-to-end tests share."""

load("@quorate_rules_shell//shell:sh_test.bzl", "sh_test")
load("//tools/build_rules:defs.bzl", "script_test")

PROGRAMS = [
    "//tools/quorate",
    "//coord/server:coordd",
]

BROKERD = ["//broker/server:brokerd"]

DRILL = ["//tools/drill:quorate-drill"]

PARTITION = ["//tools/cluster/preload:libquorate-partition.so"]

STEADY_WRITER = ["//tests/end_to_end:steady_writer"]

def script_tests(tests):
    """Declares tests whose scripts start what they need themselves.

    Args:
      tests: for each script NAME_test.sh, maps NAME to the labels whose paths
        it gets after those of PROGRAMS.
    """
    for name, more_arguments in tests.items():
        script_test(
            name = name + "_test",
            arguments = PROGRAMS + more_arguments,
            data = [
                "//tests/end_to_end:cluster.sh",
                "//tests/end_to_end:machines.sh",
                "//tests/end_to_end:provision.sh",
            ],
        )

def python_test(name, options, files = {}):
    """Runs NAME.py through python_test.sh.

    Args:
      name: the test's name.
      options: the options of python_test.sh.
      files: maps environment variables to the labels whose paths they get.
    """
    arguments = PROGRAMS + [name + ".py"]
    sh_test(
        name = name,
        size = "large",
        srcs = ["//tests/end_to_end:python_test.sh"],
        args = ["$(rootpath %s)" % label for label in arguments] + options +
               ["%s=$(rootpath %s)" % file for file in files.items()],
        data = arguments + files.values() + [
            "//tests/end_to_end:cluster.sh",
            "//tests/end_to_end:machines.sh",
        ],
    )
