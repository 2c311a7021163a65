"""Prints the slowest actions of a build.

Usage: slowest_actions.py PROFILE      which Bazel wrote for --profile=PROFILE
"""

import json
import pathlib
import sys

SHOWN = 20


def main() -> None:
    events = json.loads(pathlib.Path(sys.argv[1]).read_bytes())["traceEvents"]
    actions = sorted(((event["dur"] / 1e6, event["name"]) for event in events
                      if event.get("cat") == "action processing"), reverse=True)
    if actions:
        print(f"The slowest of {len(actions)} actions:")
    for seconds, name in actions[:SHOWN]:
        print(f"{seconds:7.1f} s  {name}")


if __name__ == "__main__":
    main()
