"""Checks that no link in the repository's Markdown files is broken."""

import os
import re
import tempfile
import unittest
from collections import Counter
from pathlib import Path
from urllib.parse import unquote

# Bazel's runfiles are symbolic links, so this is the source tree itself.
ROOT = Path(__file__).resolve().parents[1]
CODE_BLOCK = re.compile(r"^ *```.*?^ *```", re.MULTILINE | re.DOTALL)
LINK = re.compile(r"\]\(([^)\s]+)[^)]*\)|^\[[^\]]+\]: +(\S+)", re.MULTILINE)


def pages(root: Path) -> list[Path]:
    found = []
    for directory, children, files in os.walk(root):
        children[:] = [name for name in children
                       if name != ".git" and Path(directory, name)
                       != root / "out"]
        found += [Path(directory, name) for name in files
                  if name.endswith(".md")]
    return sorted(found)


def prose(page: Path) -> str:
    return CODE_BLOCK.sub("", page.read_text(encoding="utf-8"))


def anchors(page: Path) -> set[str]:
    """Returns the anchors that GitHub derives from the page's headings."""
    slugs = Counter(
        re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")
        for heading in re.findall(r"^#+ (.*)", prose(page), re.MULTILINE))
    return {f"{slug}-{index}" if index else slug
            for slug, count in slugs.items() for index in range(count)}


def is_broken(root: Path, page: Path, link: str) -> bool:
    if re.match(r"[a-z]+:", link):  # External links need a network.
        return False
    path, _, anchor = unquote(link).partition("#")
    target = (page.parent / path).resolve() if path else page
    if not target.exists() or not target.is_relative_to(root):
        return True
    return bool(anchor) and target.suffix == ".md" and (
        anchor not in anchors(target))


def broken_links(root: Path) -> list[str]:
    return [f"{page.relative_to(root)}: {inline or reference}"
            for page in pages(root)
            for inline, reference in LINK.findall(
                re.sub(r"`[^`\n]*`", "", prose(page)))
            if is_broken(root, page, inline or reference)]


class LinksTest(unittest.TestCase):
    maxDiff = None

    def test_repository_has_no_broken_link(self) -> None:
        self.assertIn(ROOT / "coord/consensus/PROTOCOL.md", pages(ROOT))
        self.assertEqual(broken_links(ROOT), [])

    def test_the_rules_offer_exactly_the_lessons(self) -> None:
        page = (ROOT / "docs/reference/rules.md").read_text(encoding="utf-8")
        lessons = re.findall(r"- Lesson: .* (\S+)`", page)
        self.assertCountEqual([ROOT / path for path in lessons],
                              ROOT.glob("tests/scenarios/lessons/*.txt"))

    def test_finds_exactly_the_broken_links(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            root = Path(directory).resolve()
            (root / "sub").mkdir()
            (root / "sub/b.md").write_text(
                "# 4.8 The `end` (really)\n# Twice\n# Twice\n"
                "```\n# Comment\n[code](in-a-block.md)\n```\n"
                "[good](../a.md#top) [bad](a.md)\n")
            (root / "a.md").write_text(
                "# Top\n[good](sub) [good](#top) [`good`](sub/b.md#twice-1)\n"
                "[good](sub/b.md#48-the-end-really) `[code](in-a-span.md)`\n"
                "[external](https://example.org/page)\n"
                "[bad](gone.md) ![bad](gone.png) [bad](#bottom) [bad](..)\n"
                "[`bad`](sub/b.md#comment) [bad](sub/b.md#twice-2)\n"
                "[bad]: reference.md\n")
            self.assertEqual(broken_links(root), [
                "a.md: gone.md", "a.md: gone.png", "a.md: #bottom",
                "a.md: ..", "a.md: sub/b.md#comment",
                "a.md: sub/b.md#twice-2", "a.md: reference.md",
                "sub/b.md: a.md"])


if __name__ == "__main__":
    unittest.main()
