"""A test that is a shell script.

It is not in defs.bzl, so that a WORKSPACE that uses only the client libraries
does not need rules_shell.
"""

load("@rules_shell//shell:sh_test.bzl", "sh_test")

def script_test(name, arguments, data = [], size = "large", **kwargs):
    """Runs NAME.sh with the paths of the labels in `arguments`."""
    sh_test(
        name = name,
        size = size,
        srcs = [name + ".sh"],
        args = ["$(rootpath %s)" % label for label in arguments],
        data = arguments + data,
        **kwargs
    )
