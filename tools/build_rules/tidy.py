"""Runs clang-tidy on C++ files, many of them in one translation unit.

Usage: tidy.py JOBS FILE...     from the root, after tools/compile_commands

clang-tidy spends 10 to 30 seconds on the libraries' headers, however short a
file is. At most JOBS units are checked at once. The exit code is 1 if it finds
something.
"""

import bisect
import concurrent.futures
import itertools
import json
import pathlib
import re
import subprocess
import sys
import tempfile

import combine

FILES_PER_UNIT = 150
# A new unit starts at each of these paths, because a name or a header there
# clashes with one in the files that are sorted before it.
BOUNDARIES = sorted([
    "coord/consensus/membership/",
    "coord/consensus/promises/",
    "coord/rpc/uploads_test.cc",
    "tests/",
    "tests/compatibility/",
    "tests/compatibility/tls_program.cc",
    "tests/compatibility/user_program.cc",
    "tests/scenarios/",
    "tests/simulation/holders/",
    "tests/simulation/member/",
    "tools/drill/",
    "tools/kubernetes/",
    "tools/quorate/verbs/help_verbs.cc",
])


def split_into_units(files: list[str]) -> list[list[str]]:
    """Returns groups of neighbouring files that do not cross a boundary."""
    units: list[list[str]] = []
    for _, between in itertools.groupby(
            sorted(files), key=lambda file: bisect.bisect(BOUNDARIES, file)):
        group = list(between)
        count = -(-len(group) // FILES_PER_UNIT)
        units += [group[i * len(group) // count:(i + 1) * len(group) // count]
                  for i in range(count)]
    return units


def compiler_options(files: list[str]) -> list[str]:
    """Returns the options of one of these files, and the macros of all."""
    database = json.loads(pathlib.Path("compile_commands.json").read_text())
    commands = [each["arguments"] for each in database
                if each["file"] in files] or [database[0]["arguments"]]
    words = " ".join(word for command in commands for word in command)
    return list(dict.fromkeys(
        ["-std=c++20", "-iquote.", "-iquoteout/bazel-bin",
         "-Wno-everything", "-Wthread-safety"]
        + re.findall(r"(?<= )-D[A-Z]\w*(?= )", words)))


def original_position(unit: list[str], number: int) -> str:
    """Returns FILE:LINE for a line of a combined unit."""
    for before in reversed(range(number - 1)):
        if unit[before].startswith("#line 1 "):
            return f"{unit[before][9:-1]}:{number - before - 1}"
    return f"(includes):{number}"


def tidy(files: list[str], headers: list[str]) -> str:
    """Returns the findings in `files`, and in the `headers` that they use."""
    unit = combine.combine([file for file in files if file not in headers])
    unit = "".join(f'#include "{file}"\n'
                   for file in files if file in headers) + unit
    with tempfile.NamedTemporaryFile("w", suffix=".cc") as source:
        source.write(unit)
        source.flush()
        done = subprocess.run(
            ["clang-tidy", "--quiet", "--config-file=.clang-tidy",
             f"--header-filter=(^|/)({'|'.join(headers) or 'none'})$",
             source.name, "--", *compiler_options(files)],
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
            check=False)
    if done.returncode == 0:
        return ""
    if "[clang-diagnostic-error]" in done.stdout and len(files) > 1:
        print(f"clang-tidy: {files[0]} to {files[-1]} do not compile together,"
              " so each half is checked again. If their names clash, add to"
              " BOUNDARIES in tools/build_rules/tidy.py.", file=sys.stderr)
        half = len(files) // 2
        return tidy(files[:half], headers) + tidy(files[half:], headers)
    return f"clang-tidy exited with {done.returncode}:\n" + re.sub(
        re.escape(source.name) + r":(\d+)",
        lambda match: original_position(unit.split("\n"), int(match[1])),
        done.stdout)


def main() -> int:
    jobs, *given = sys.argv[1:]
    headers = [file for file in given if file.endswith(".h")]
    # A header is checked with its source file, or else by itself.
    units = split_into_units([file for file in given if file not in headers
                              or file[:-1] + "cc" not in given])
    status = 0
    with concurrent.futures.ThreadPoolExecutor(int(jobs)) as pool:
        results = pool.map(lambda unit: tidy(unit, headers), units)
        for number, findings in enumerate(results, 1):
            status |= bool(findings)
            print(findings, end="", flush=True)
            print(f"clang-tidy: {number} of {len(units)} units",
                  file=sys.stderr)
    return status


if __name__ == "__main__":
    sys.exit(main())
