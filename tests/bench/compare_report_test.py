"""Tests of compare_report: medians, ratios, verdicts; that targets are missed
when they are."""

import os
import sys
import unittest

sys.path.insert(0, os.path.dirname(os.path.realpath(__file__)))
sys.dont_write_bytecode = True

import compare_report  # pylint: disable=wrong-import-position


def rounds(**medians):
    """Three rounds around a rate of each system."""
    return [(system, "writes_64x4", {"rate": rate * factor})
            for factor in (0.5, 1, 4) for system, rate in medians.items()]


def verdicts(**medians):
    target = compare_report.TARGETS[0]
    return compare_report.judge(target,
                                compare_report.summarise(rounds(**medians)))


class CompareReportTest(unittest.TestCase):

    def test_median_and_spread(self):
        summary = compare_report.summarise(rounds(quorate=100))
        self.assertEqual(summary["writes_64x4.rate"]["quorate"],
                         {"median": 100, "min": 50, "max": 400, "rounds": 3,
                          "values": [50, 100, 400], "above": []})

    def test_a_ratio_is_the_quotient_of_the_printed_medians(self):
        ours = compare_report.summary_of([80, 80, 40])
        theirs = compare_report.summary_of([100, 50, 50])
        self.assertEqual(compare_report.ratio(ours, theirs), (1.6, 1.6))

    def test_missing_values_are_no_values(self):
        summary = compare_report.summarise(
            [("etcd", "writes_64x4", {"cpu_ms": None})])
        self.assertEqual(summary, {})

    def test_met_and_missed(self):
        (_, ratio, met), (_, _, met_etcd) = verdicts(quorate=350,
                                                     zookeeper=100, etcd=90)
        self.assertAlmostEqual(ratio[0], 3.5)
        self.assertEqual(ratio[0], ratio[1])
        self.assertTrue(met)
        self.assertFalse(met_etcd)

    def test_a_system_that_is_left_out_is_not_judged(self):
        (_, _, met), (_, ratio, _) = verdicts(quorate=100, zookeeper=100)
        self.assertIs(met, False)
        self.assertIsNone(ratio)

    def test_a_bound_without_a_peer(self):
        target = [each for each in compare_report.TARGETS
                  if each.measure == "idle.leader_cores"][0]
        for cores, met in ((0.01, True), (0.05, False)):
            summary = compare_report.summarise(
                [("quorate", "idle", {"leader_cores": cores})])
            self.assertIs(compare_report.judge(target, summary)[0][2], met)

    def test_a_lower_bound_counts_only_where_it_matters(self):
        above = compare_report.above
        for values, median, names in (
                ((5, 6, above(9)), 6, ["max"]),
                ((5, above(6), above(9)), 6, ["median", "max"]),
                ((5, above(9)), 7, ["median", "max"]),
                ((above(9),), 9, ["median", "min", "max"])):
            summary = compare_report.summary_of(values)
            self.assertEqual((summary["median"], summary["above"]),
                             (median, names))

    def test_lower_bounds_are_judged_as_far_as_they_go(self):
        above = compare_report.above
        for ours, theirs, ratio, verdict in (
                (500, above(17_000), "below 0.0294", "met"),
                (500, above(600), "below 0.833", ""),
                (above(17_000), 500, "above 34", "MISSED"),
                (above(100), 500, "above 0.2", ""),
                (above(17_000), above(17_000), "-", "")):
            summary = compare_report.summarise(
                [("quorate", "pause_leader", {"gap_ms": ours}),
                 ("zookeeper", "pause_leader", {"gap_ms": theirs})])
            systems = ["quorate", "zookeeper"]
            _, row = compare_report.rows(summary, systems)
            self.assertEqual(row[1:3], [compare_report.number(ours),
                                        compare_report.number(theirs)])
            self.assertEqual(row[-2:], [ratio, verdict])
            self.assertIn("<svg", compare_report.page(summary, systems, ""))

    def test_table_and_page_name_what_was_missed(self):
        summary = compare_report.summarise(rounds(quorate=100, zookeeper=100,
                                                  etcd=10))
        systems = ["quorate", "zookeeper", "etcd"]
        table = compare_report.table(summary, systems)
        self.assertIn("MISSED", table)
        self.assertIn("met", table)
        page = compare_report.page(summary, systems, "a <fact>")
        self.assertIn('class="MISSED"', page)
        self.assertIn("a &lt;fact&gt;", page)
        self.assertEqual(page.count("<svg"), 1)
        self.assertNotIn("<script", page)

    def test_the_table_judges_the_zookeeper_port(self):
        rates = {"quorate-zk": 60, "baseline": 40, "echo": 100, "quorate": 90}
        summary = compare_report.summarise(
            [(system, "reads_64x1", {"rate": rate})
             for system, rate in rates.items()])
        text = compare_report.markdown(summary, ["quorate-zk", "echo"],
                                       compare_report.TABLE)
        self.assertEqual(text.splitlines(), [
            "| work | quorate-zk | echo | target | ratio |  |",
            "|---|---|---|---|---|---|",
            "| reads/s, 64 x 1 | 60 | 100 | at least 0.7 x echo | 0.6 "
            "| MISSED |",
            "|  |  |  | quorate-zk / baseline | 1.5 |  |"])

    def test_every_target_names_a_work(self):
        import compare_works
        self.assertCountEqual(
            compare_works.WORKS,
            sum(compare_works.WARM_STAGES,
                compare_works.UNLOADED + compare_works.FRESH))
        for target in compare_report.TARGETS + compare_report.TABLE:
            self.assertIn(target.measure.split(".")[0], compare_works.WORKS)


if __name__ == "__main__":
    unittest.main()
