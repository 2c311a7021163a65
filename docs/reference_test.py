"""Checks that docs/reference matches the programs.

Usage: reference_test.py QUORATE COORDD BROKERD
"""

import sys
import tempfile
import unittest
from pathlib import Path

from generate_reference import Entry, describe_metrics, generate, parse_help

PROGRAMS = [Path(argument).resolve() for argument in sys.argv[1:]]
HELP = """\
Does something.
Usage: tool [OPTIONS]

Options:
  -h,--help       Print this help message and exit
  --id N          a short name
  --exactly N [1] a name that fills its column
  --long-enough NAME Needs: --id
                  a long name

Exit codes:
  0  success
"""
METRICS = """\
# HELP wait_seconds Time spent waiting.
# TYPE wait_seconds histogram
wait_seconds_bucket{stage="log",le="1"} 2
# HELP up Always 1.
# TYPE up gauge
up 1
"""


class ReferenceTest(unittest.TestCase):
    maxDiff = None

    def test_pages_are_current(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            for program in PROGRAMS:
                Path(directory, program.name).symlink_to(program)
            pages = generate(Path(directory))
        # An empty page could be current too.
        self.assertIn("`--retry-for ", pages["commands.md"])
        self.assertIn("`--founders ", pages["servers.md"])
        self.assertIn("`quorate_broker_ready`", pages["metrics.md"])
        for name, text in pages.items():
            with self.subTest(name):
                stored = Path(__file__).parent / "reference" / name
                self.assertEqual(
                    stored.read_text(encoding="utf-8").splitlines(),
                    text.splitlines(),
                    "run: tools/build && docs/generate_reference.py")

    def test_parses_every_layout_of_an_option(self) -> None:
        parsed = parse_help(HELP)
        self.assertEqual(parsed.summary, "Does something.")
        self.assertEqual(parsed.entries("Options", "Exit codes"), [
            Entry("--id N", "a short name"),
            Entry("--exactly N [1]", "a name that fills its column"),
            Entry("--long-enough NAME", "a long name"),
            Entry("0", "success")])

    def test_rejects_an_unknown_help_format(self) -> None:
        with self.assertRaises(ValueError):
            parse_help("tool: unknown option\n")

    def test_lists_metrics_with_labels_and_types(self) -> None:
        self.assertEqual(describe_metrics(METRICS).splitlines(), [
            "- `wait_seconds{stage}`: Time spent waiting. (histogram)",
            "- `up`: Always 1. (gauge)"])


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
