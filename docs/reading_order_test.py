"""Checks that the files in the reading order define the names beside them."""

import re
import unittest
from pathlib import Path

# Bazel's runfiles are symbolic links, so this is the source tree itself.
ROOT = Path(__file__).resolve().parents[1]
# The last two cells of a table's row: a link to C++ source, and names.
ROW = re.compile(r"\]\(([^)]+\.(?:cc|h))\) \|([^|]*)\|$", re.MULTILINE)


def reading_order() -> str:
    page = (ROOT / "ARCHITECTURE.md").read_text(encoding="utf-8")
    return page.split("## Read the protocol")[1].split("\n## ")[0]


def names_in(table: str) -> list[tuple[str, str]]:
    return [(file, name) for file, cell in ROW.findall(table)
            for name in re.findall(r"`(\w+)`", cell)]


def defines(source: str, name: str) -> bool:
    """Only a definition starts in the first column; a call is indented."""
    definition = rf"^(struct {name} {{|\w[^(\n]*\b{name}\()"
    return re.search(definition, source, re.MULTILINE) is not None


class ReadingOrderTest(unittest.TestCase):
    def test_each_file_defines_its_names(self) -> None:
        page = (ROOT / "ARCHITECTURE.md").read_text(encoding="utf-8")
        names = names_in(page.split("## Read the service")[0])
        self.assertIn(("coord/consensus/election/election.cc", "WouldVote"),
                      names)
        for file, name in names:
            with self.subTest(file=file, name=name):
                source = (ROOT / file).read_text(encoding="utf-8")
                self.assertTrue(defines(source, name))

    def test_the_count_of_lines_is_right_within_a_tenth(self) -> None:
        files = set(re.findall(r"\]\(([^)]+\.(?:cc|h))\)", reading_order()))
        lines = sum((ROOT / file).read_bytes().count(b"\n") for file in files)
        readme = (ROOT / "README.md").read_text(encoding="utf-8")
        for text in (reading_order(), readme):
            stated = re.findall(r"joint consensus [^.]*about ([\d,]+) lines",
                                text)
            self.assertAlmostEqual(int(stated[0].replace(",", "")), lines,
                                   delta=lines / 10)

    def test_a_call_or_comment_is_no_definition(self) -> None:
        source = ("// Old() is gone.\nstruct Ack {\n};\n"
                  "void Core::OnVote(int epoch) {\n  Called();\n}\n")
        self.assertEqual(
            [name for name in ("Old", "Ack", "OnVote", "Vote", "Called")
             if defines(source, name)],
            ["Ack", "OnVote"])


if __name__ == "__main__":
    unittest.main()
