"""Tests that the workloads of compare notice what went wrong."""

import importlib.machinery
import importlib.util
import os
import sys
import threading
import types
import unittest
from unittest import mock

HERE = os.path.dirname(os.path.realpath(__file__))
sys.path.insert(0, HERE)
sys.dont_write_bytecode = True

# pylint: disable=wrong-import-position
import compare_works
from compare_systems import Failed, LeftOut, most_connections


def script(name):
    """The module that a program without ".py" is."""
    loader = importlib.machinery.SourceFileLoader(name,
                                                  os.path.join(HERE, name))
    module = importlib.util.module_from_spec(
        importlib.util.spec_from_loader(name, loader))
    loader.exec_module(module)
    return module


compare = script("compare")


def rate_of(rate, unsent=0):
    """The result of a load of one second."""
    return {"requests_per_second": rate, "requests": rate, "seconds": 1,
            "unsent": unsent, "errors": 0, "latency_us": {"p99": 5_000},
            "own": {"cpu_seconds": 0}, "processes": []}


class FakeSystem:
    """Answers each load with the next of `results`."""

    def __init__(self, name, *results):
        self.name = name
        self.results = list(results)
        self.loads = []

    def load(self, *words):
        self.loads.append(words)
        return self.results.pop(0)


def told(write_us=2_000, **changes):
    """Of a load of 10 s with four changes, each told to all within 2 s."""
    return {"seconds": 10, "errors": 0, "errors_by_kind": {}, "reconnects": 0,
            "write_us": {"p50": write_us},
            "round_us": {"count": 4, "mean": 2e6, "max": 2e6, "p50": 2e6},
            **changes}


class FanOutTest(unittest.TestCase):

    SIZES = compare_works.QUICK._replace(watchers=most_connections() + 1)

    def test_a_write_is_compared_with_one_by_itself(self):
        system = FakeSystem("quorate", told(), told(write_us=32_000))
        measures = compare_works.fan_out(system, compare_works.QUICK)
        self.assertEqual(measures["held_up_ms"], 30)
        self.assertEqual(measures["changes"], 4)
        self.assertNotIn("--sessions-per-connection", system.loads[1])

    def test_quorate_shares_connections_where_others_are_left_out(self):
        system = FakeSystem("quorate", told(), told())
        compare_works.fan_out(system, self.SIZES)
        self.assertIn("--sessions-per-connection", system.loads[1])
        with self.assertRaisesRegex(LeftOut, "needs a connection"):
            compare_works.fan_out(FakeSystem("zookeeper"), self.SIZES)

    def test_not_all_were_told(self):
        few = {"count": 2, "mean": 1e6, "max": 1e6, "p50": 1e6}
        never = told()
        del never["round_us"]
        for result, why in (
                (told(errors=1, errors_by_kind={"EventsMissing": 1}),
                 "EventsMissing"),
                (told(reconnects=1), "1 sessions broke"),
                (never, "no change reached"),
                (told(round_us=few), "of the last change within 8.0 s")):
            with self.assertRaisesRegex(Failed, why):
                compare_works.check_all_told(result)
        compare_works.check_all_told(told())


class FakeEnsemble:
    """Each second pair of loads, one of 64 sessions and the probe, is held up
    by 15 ms more; and the disk holds up most of them for half a second."""

    name = "quorate"

    def __init__(self):
        self.lock = threading.Lock()
        self.loads = 0
        self.taken = []

    def status(self):
        return [{"id": member, "address": member} for member in (1, 2, 3)]

    def ask(self, *words):
        self.taken.append(words[-1])
        if len(self.taken) == 2:
            raise Failed("FailedPrecondition: a snapshot is under way")

    def load(self, *words):
        with self.lock:
            pair, self.loads = self.loads // 2, self.loads + 1
        longest_ms = 30 + pair % 2 * 15 + (500 if pair < 6 else 0)
        if words[words.index("--sessions") + 1] == "1":
            return {"latency_us": {"max": longest_ms * 1000}}
        return {"longest_gap_ms": longest_ms / 5}


class SnapshotTest(unittest.TestCase):

    def test_what_snapshots_add(self):
        system = FakeEnsemble()
        measures = compare_works.snapshot(system, compare_works.NORMAL)
        self.assertEqual(measures["held_up_ms"], 15)
        self.assertEqual(measures["gap_grew_ms"], 3)
        self.assertEqual(measures["longest_write_ms"], 45)
        self.assertEqual(system.loads, 4 * compare_works.NORMAL.snapshot_pairs)
        # That one was under way is no failure.
        self.assertEqual(system.taken[:4], [1, 2, 2, 3])


class BackgroundTest(unittest.TestCase):

    def test_a_gap_that_did_not_end_is_a_lower_bound(self):
        self.assertEqual(compare_works.gap_or_bound(700, 17_900), 700)
        self.assertEqual(compare_works.gap_or_bound(18_000, 17_900),
                         {"above": 18_000})


class SteadyLeaderTest(unittest.TestCase):

    def test_elections_are_counted(self):
        for epochs, elections in (((4, 4, 4), 0), ((4, 4, 5), 1)):
            system = FakeSystem("quorate", rate_of(1000))
            system.ask = mock.Mock(side_effect=[
                [{"epoch": 4}, {"reachable": False}],
                [{"epoch": epoch} for epoch in epochs]])
            self.assertEqual(
                compare_works.steady_leader(system, compare_works.QUICK),
                {"elections": elections})


class FixedRateTest(unittest.TestCase):

    def test_a_system_that_falls_behind_has_only_a_lower_bound(self):
        system = FakeSystem("any", rate_of(1000), rate_of(900, unsent=100))
        sizes = compare_works.QUICK._replace(fixed_rate=1000)
        for p99_ms in (5, {"above": 5}):
            measures = compare_works.writes_fixed_rate(system, sizes)
            self.assertEqual(measures["p99_ms"], p99_ms)

    def test_it_is_left_out_without_a_rate(self):
        with self.assertRaisesRegex(LeftOut, "--rate"):
            compare_works.writes_fixed_rate(FakeSystem("any"),
                                            compare_works.QUICK)


class RunTest(unittest.TestCase):

    def test_systems_start_once_and_take_turns(self):
        def kind(name, rate):
            system = mock.Mock(protocol="zookeeper", has_jit=False)
            system.load.return_value = rate_of(rate)
            system.pids.return_value = {}
            system.cpu_seconds.return_value = 0
            system.version.return_value = "version %d" % rate
            made = mock.Mock(protocol="zookeeper", return_value=system)
            made.name = system.name = name
            return made
        kinds = [kind("quorate-zk", 900), kind("zookeeper", 300)]
        works = ["writes_64x4", "writes_fixed_rate"]
        run = compare.Run(kinds, types.SimpleNamespace(
            earlier=[], rounds=2, works=works, table=True, bin=".", rate=None,
            sizes=compare_works.QUICK), scratch=None)
        run.measure_all()
        self.assertEqual([each[:2] for each in run.rounds],
                         [(each.name, work) for work in works
                          for each in kinds * 2])
        self.assertEqual([each[2]["asked_rate"] for each in run.rounds[4:]],
                         [150] * 4)
        for each in kinds:
            each.return_value.start.assert_called_once()
            each.return_value.remove.assert_called_once()
        with mock.patch("subprocess.getoutput", return_value="Model name: Z80"):
            self.assertRegex(run.facts(), r"quorate-zk: version 900\.\n"
                             r"zookeeper: version 300\.\n\d+ cores of Z80,")


class WarmUpTest(unittest.TestCase):

    def loads(self, least, *rates):
        """Returns the op of each load that a warm-up makes."""
        system = FakeSystem("any", *map(rate_of, rates))
        system.has_jit = True
        sizes = compare_works.QUICK._replace(seconds=20, jit_seconds=10 * least)
        compare_works.warm_up(system, sizes, ["reads_64x1"])
        return [load[load.index("--op") + 1] for load in system.loads]

    def test_it_lasts_until_the_rate_is_level(self):
        self.assertEqual(self.loads(0, 1, 2, 3, 4, 5, 5, 5, 5, *[9] * 4),
                         ["set"] * 8 + ["get-local"] * 4)

    def test_a_plateau_does_not_end_it_early(self):
        self.assertEqual(self.loads(6, *[1] * 10).count("set"), 6)

    def test_a_rate_that_never_levels_is_an_error(self):
        with self.assertRaisesRegex(Failed, "still rising"):
            self.loads(0, *(2 ** i for i in range(50)))


if __name__ == "__main__":
    unittest.main()
