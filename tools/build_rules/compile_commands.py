"""Turns the output of `bazel aquery` into a compilation database for clang."""

import json
import os
import re
import sys

# The options that only g++ knows.
GCC_ONLY = re.compile(r"-fno-canonical-system-headers|-Werror")


def main() -> None:
    commands: dict[str, dict[str, object]] = {}
    for action in json.load(sys.stdin)["actions"]:
        arguments = [re.sub("^bazel-out/", "out/bazel-out/", argument)
                     for argument in action["arguments"]
                     if not GCC_ONLY.fullmatch(argument)]
        file = arguments[arguments.index("-c") + 1]
        commands.setdefault(file, {
            "directory": os.getcwd(),
            "file": file,
            "arguments": arguments + ["-Wno-unknown-warning-option"]})
    json.dump(list(commands.values()), sys.stdout, indent=1)


if __name__ == "__main__":
    main()
