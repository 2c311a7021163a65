"""The pages of the lessons and of a user's scenario, in Chromium.

Usage: python3 -m tests.scenarios.page.page_test PLAYER
The manual's picture goes to $TEST_UNDECLARED_OUTPUTS_DIR, if that is set.
"""

import base64
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from tests.status_page.browser import Browser

PLAYER = sys.argv[1]
MARKUP = "</title></pre><img/src=x>&amp;\"'"
# The labels of a chart that leave it, or that cover another label.
MISPLACED = """[...e.querySelectorAll('text')].filter((text, i, all) => {
  const a = text.getBBox();
  return a.x < 0 || a.x + a.width > e.viewBox.baseVal.width ||
    all.slice(0, i).map(other => other.getBBox()).some(b =>
      Math.abs(a.y - b.y) < 9 && a.x < b.x + b.width && b.x < a.x + a.width);
}).map(text => text.textContent).join()"""


class PageTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory(
            dir=os.environ.get("TEST_TMPDIR"), ignore_cleanup_errors=True)))
        cls.page = Browser(cls.folder / "browser")
        cls.addClassCleanup(cls.page.close)
        cls.page.call("Emulation.setDeviceMetricsOverride", width=1280,
                      height=800, deviceScaleFactor=1, mobile=False)

    def draw(self, *arguments):
        file = self.folder / f"{self.id()}.html"
        subprocess.run([PLAYER, *arguments, file], check=True)
        self.page.open(file.as_uri())

    def each(self, selector, expression="e.textContent"):
        return self.page.evaluate(
            f"[...document.querySelectorAll('{selector}')]"
            f".map(e => {expression})")

    def boxes(self, selector):
        return self.each(selector, "e.getBoundingClientRect().toJSON()")

    def save_picture(self, section):
        top = self.boxes(f"{section} h2")[0]["top"] + 2
        bottom = self.boxes(f"{section} .legend")[0]["bottom"] + 8
        image = self.page.call(
            "Page.captureScreenshot", captureBeyondViewport=True,
            clip=dict(x=0, y=top, width=1280, height=bottom - top, scale=1))
        folder = os.environ.get("TEST_UNDECLARED_OUTPUTS_DIR", self.folder)
        Path(folder, "why.png").write_bytes(base64.b64decode(image["data"]))

    def test_lessons(self):
        self.draw("--why")
        count = len(list(Path("tests/scenarios/lessons").iterdir()))
        self.page.await_text(f"s{count}", "Commands and events")
        sections = dict(zip(self.each("h2", "e.textContent.split(':')[0]"),
                            self.each("td a", "e.hash")))
        for section in sections.values():
            harmed, safe = f"{section} .bad + svg", f"{section} .good + svg"
            (left,), (right,) = self.boxes(harmed), self.boxes(safe)
            self.assertEqual(left["top"], right["top"])
            self.assertLess(left["right"], right["left"])
            ticks = "[e.textContent, e.getAttribute('x')]"
            self.assertEqual(self.each(f"{harmed} .axis + text", ticks),
                             self.each(f"{safe} .axis + text", ticks))
            self.assertEqual(len(self.boxes(f"{harmed} .moment")), 1)
            self.assertEqual(self.boxes(f"{safe} :is(.harm, .moment)"), [])
        self.assertEqual(set(self.each("svg", MISPLACED)), {""})
        self.assertEqual(self.each("script, link, [src]"), [])

        self.assertIn("partition {1 2} | {3 4 5}",
                      self.each(f"{sections['Rule 9']} text"))
        hurried = sections["Rule 14"]
        joints = self.boxes(f"{hurried} .bad + svg .joint")
        self.assertEqual([box["width"] > 8 for box in joints], [True] * 4)
        self.assertEqual(len(self.boxes(f"{hurried} svg .refusal")), 3)
        self.assertEqual(len(self.boxes(f"{hurried} svg .down")), 8)
        self.save_picture(hurried)

    def test_an_unfair_run_is_neither_green_nor_red(self):
        self.draw("--without", "2", "--html",
                  "tests/scenarios/lessons/rule_17.txt")
        self.page.await_text("s1", "no verdict, because static lists")
        self.assertIn("no verdict", self.each(".undecided + svg text"))
        self.assertNotIn("no harm", self.each(".undecided + svg text"))
        self.assertEqual(self.boxes(".bad, svg :is(.harm, .moment)"), [])

    def test_a_users_text_stays_text(self):
        file = self.folder / "<img src=x>.txt"
        file.write_text(f"# {MARKUP}\n#\n# {MARKUP}\nensemble 3\n# {MARKUP}\n"
                        f"write 1 {MARKUP}\nrun 5s\nheal-and-converge\n----\n")
        self.draw("--html", file)
        self.page.await_text("s1", file.name, "no harm")
        for place in "h2", "h2 + p", "li", "pre", "svg title", "svg text":
            self.assertIn(MARKUP, "".join(self.each(place)), place)
        self.assertEqual(self.each("img"), [])


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
