"""The status page in Chromium, while the leader dies and four members join.

Usage: page_test.py QUORATE COORDD BROKERD
Screenshots go to $TEST_UNDECLARED_OUTPUTS_DIR, if that is set.
"""

import json
import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from browser import Browser

QUORATE, COORDD, BROKERD = map(os.path.abspath, sys.argv[1:4])
MARKUP = "<img src=x onerror=alert(1)>&amp; #?%"


class PageTest(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory(
            dir=os.environ.get("TEST_TMPDIR"), ignore_cleanup_errors=True)))
        self.addCleanup(self.quorate, "cluster", "down")
        printed = self.quorate(
            "cluster", "up", "--members", "3", "--brokers", "2",
            "--coordd-flag=--segment-bytes=4194304",
            "--coordd-flag=--limit=stabilisation_ms=8000",
            "--coordd-flag=--limit=promotion_distance_ms=1000")
        self.url = re.search(r"status page at (\S+)", printed)[1]
        self.page = Browser(self.directory / "browser")
        self.addCleanup(self.page.close)

    def quorate(self, *arguments, check=True):
        variables = {"QUORATE_DIR": str(self.directory / "cluster"),
                     "QUORATE_COORDD": COORDD, "QUORATE_BROKERD": BROKERD}
        return subprocess.run([QUORATE, *arguments], check=check, text=True,
                              env=os.environ | variables,
                              stdout=subprocess.PIPE).stdout

    def leader(self):
        rows = map(json.loads, self.quorate("status", "--json").splitlines())
        return next(str(row["leader_id"]) for row in rows
                    if row.get("role") == "leader")

    def url_of(self, member):
        cluster = json.loads(
            (self.directory / "cluster/cluster.json").read_text())
        return f"http://{cluster['members'][int(member) - 1]['metrics']}/"

    def check_znodes(self):
        self.quorate("create", "/" + MARKUP, "</pre>" + MARKUP)
        self.quorate("create", "/secret", "hidden")
        self.quorate("acl", "set", "/secret", "ip:127.0.0.1:cdrwa")
        self.page.await_text("children", MARKUP, "secret")
        self.page.evaluate("document.querySelector('#children li a').click()")
        self.page.await_text("trail", "/ " + MARKUP)
        self.page.await_text("znode", "</pre>" + MARKUP, "persistent",
                             "world:anyone:cdrwa", "1 znode")
        self.assertEqual(self.page.evaluate("document.images.length"), 0)
        self.page.evaluate("location.hash = 'path=/secret'")
        self.page.await_text("znode", "does not let everyone read")
        self.page.evaluate(
            "place.path.value = '/'; place.filter.value = 'ecr';"
            "place.requestSubmit()")
        self.page.await_text("children", "Children: 1 of 4", "secret")
        self.quorate("delete", "/" + MARKUP)
        self.page.evaluate("location.hash = 'path=/broker'")

    def check_layout(self):
        pictures = Path(os.environ.get("TEST_UNDECLARED_OUTPUTS_DIR",
                                       self.directory))
        for width in 1280, 390:
            for scheme in "light", "dark":
                self.page.screenshot(pictures / f"{width}-{scheme}.png",
                                     width, scheme)
                self.assertEqual(self.page.evaluate(
                    "document.documentElement.scrollWidth"), width)
                self.assertEqual(self.page.evaluate(
                    "place.scrollWidth - place.clientWidth"), 0)

    def check_unknown_lag(self):
        self.page.evaluate("""
            window.realJson = Response.prototype.json;
            Response.prototype.json = async function() {
              return JSON.parse(await this.text(), (key, value) =>
                  key === 'lag_bytes' ? String(2 ** 40) : value);
            }""")
        self.page.await_text("members", "unknown")
        self.page.evaluate("Response.prototype.json = realJson")

    def test_follows_the_ensemble(self):
        page = self.page
        page.open(self.url)
        page.await_text("verdict", "survives 1 more failure")
        page.await_text("brokers", "Broker 1", "Broker 2", "controller")
        page.await_text("connect",
                        self.quorate("cluster", "connect-string").strip())
        self.assertEqual(
            page.evaluate("document.querySelector('#members a').href"),
            self.url_of(2))

        first = self.leader()
        watched = "2" if first == "1" else "1"
        page.open(self.url_of(watched))
        page.await_text("self", f"member {watched} at")
        page.await_text("events", "Refused membership changes are listed on "
                        f"the page of the leader, member {first}")
        self.check_znodes()
        self.quorate("cluster", "kill", first)
        page.await_text("verdict", "no failure to spare")
        page.await_text("members", "silent")
        self.quorate("cluster", "restart", first)
        page.await_text("verdict", "survives 1 more failure")

        watched = self.leader()
        page.open(self.url_of(watched) + "#path=/broker")
        page.await_text("self", f"member {watched} at")
        self.quorate("cluster", "add", "--count", "4")
        self.quorate("member", "promote", "4", "5", "6", "7", check=False)
        page.await_text("newcomers", "Member 7", "Rule 13", "s to go")
        page.await_text("events", "Refused a membership change by rule",
                        "learners {4 5 6 7}", "This member leads")
        self.check_layout()
        page.await_text("newcomers", "quorate member promote 4")

        dead, other = sorted({"1", "2", "3"} - {watched})
        self.quorate("cluster", "kill", dead)
        cure = f"quorate member replace {dead} --by 4"
        page.await_text("newcomers", cure)
        self.assertEqual(self.quorate("member", "list").count(cure), 1)
        self.check_unknown_lag()

        self.quorate("cluster", "kill", other)
        page.await_text("verdict", "This member is cut off", "1 of 3 voters")
        page.await_text("members", "not reachable", "running, log ends at")
        self.quorate("cluster", "kill", watched)
        page.await_text("verdict", "No answer from this member")
        self.assertEqual(page.errors, [])


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
