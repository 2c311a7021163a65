"""Checks that each release raises the version of the Helm chart.

A registry or a controller does not pick up a chart whose version it knows.
"""

import re
import unittest
from pathlib import Path

CHART = Path("packaging/helm/quorate/Chart.yaml")
RELEASED = Path("tests/compatibility/released")


def find_all(pattern: str, file: Path) -> list[str]:
    return re.findall(pattern, file.read_text(encoding="utf-8"), re.MULTILINE)


def version_in(chart: Path, field: str) -> str:
    (version,) = find_all(rf'^{field}: "?([\d.]+)"?$', chart)
    return version


def numbers(version: str) -> list[int]:
    return [int(part) for part in version.split(".")]


class ChartVersionTest(unittest.TestCase):
    def setUp(self) -> None:
        (self.release,) = find_all(r'kVersion\[\] = "(.+)"',
                                   Path("coord/base/version.h"))

    def test_the_chart_installs_this_release(self) -> None:
        self.assertEqual(version_in(CHART, "appVersion"), self.release)

    def test_the_chart_is_newer_than_that_of_the_previous_release(self) -> None:
        # The changelog names that release even if its files were forgotten.
        releases = set(find_all(r"^## ([\d.]+)$", Path("CHANGELOG.md")))
        previous = max(releases - {self.release}, key=numbers)
        old_chart = RELEASED / previous / "Chart.yaml"
        self.assertTrue(old_chart.exists(),
                        f"run make_fixtures with {previous} to get {old_chart}")
        self.assertGreater(numbers(version_in(CHART, "version")),
                           numbers(version_in(old_chart, "version")),
                           f"raise the version in {CHART}")


if __name__ == "__main__":
    unittest.main()
