"""Checks that lines of JSON hold all that they held before; keys may be added.

Usage: holds.py BEFORE NOW
"""

import itertools
import json
import pathlib
import sys


def holds(before: object, now: object) -> bool:
    if isinstance(before, dict) and isinstance(now, dict):
        return all(key in now and holds(value, now[key])
                   for key, value in before.items())
    if isinstance(before, list) and isinstance(now, list):
        return len(before) == len(now) and all(map(holds, before, now))
    return before == now


def main() -> int:
    files = [pathlib.Path(path).read_text("utf-8").splitlines()
             for path in sys.argv[1:]]
    for before, now in itertools.zip_longest(*files, fillvalue="null"):
        if not holds(json.loads(before), json.loads(now)):
            print(f"expected {before}\nfound    {now}")
            return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
