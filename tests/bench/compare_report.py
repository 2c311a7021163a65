"""From measured values to medians, ratios, verdicts, a table and a page."""

import collections
import html
import math
import statistics

# `ours` is the system that has to meet the checks.
Target = collections.namedtuple("Target", "what measure checks ours",
                                defaults=("quorate",))
# `against` is (system, measure) or None: `limit` is of the value itself.
Check = collections.namedtuple("Check", "relation limit against")


def at_least(factor, system, measure=None):
    return Check("at least", factor, (system, measure))


def at_most(factor, system, measure=None):
    return Check("at most", factor, (system, measure))


def no_more_than(limit):
    return Check("at most", limit, None)


# Of the gRPC port.
TARGETS = [
    Target("writes/s, 100 B, 64 x 4", "writes_64x4.rate",
           [at_least(3, "zookeeper"), at_least(5, "etcd")]),
    Target("writes/s, 100 B, 64 x 16", "writes_64x16.rate",
           [at_least(3, "zookeeper"), at_least(5, "etcd")]),
    Target("writes/s, 1 KiB, 64 x 4", "writes_1k_64x4.rate",
           [at_least(2.5, "zookeeper")]),
    Target("one write, p50, ms", "one_write.p50_ms", [at_most(1, "zookeeper")]),
    Target("local reads/s, 64 x 4", "reads_local.rate",
           [at_least(1.5, "zookeeper")]),
    Target("linearizable reads/s, 64 x 4", "reads_linearizable.rate",
           [at_least(8, "etcd"), at_least(1, "zookeeper", "reads_local.rate")]),
    Target("p99 of writes at 64 x 4, ms", "writes_64x4.p99_ms",
           [at_most(1 / 3, "zookeeper")]),
    Target("CPU ms per 1,000 writes, all members", "writes_64x4.cpu_ms",
           [at_most(1 / 3, "zookeeper")]),
    Target("memory per znode, bytes", "memory.bytes_per_znode",
           [at_most(1 / 4, "zookeeper")]),
    Target("write gap, leader killed, ms", "kill_leader.gap_ms",
           [at_most(1 / 2, "zookeeper")]),
    Target("write gap, leader paused, ms", "pause_leader.gap_ms",
           [at_most(1 / 2, "zookeeper")]),
    Target("all writes held up by snapshots, ms", "snapshot.gap_grew_ms",
           [no_more_than(20)]),
    Target("a write held up by snapshots, ms", "snapshot.held_up_ms",
           [no_more_than(20)]),
    Target("restart of a member, s", "restart.seconds",
           [at_most(1 / 3, "zookeeper")]),
    Target("a change told to all watchers, ms", "fan_out.all_told_ms", []),
    Target("that change held up by them, ms", "fan_out.held_up_ms",
           [no_more_than(20)]),
    Target("idle sessions, cores of the leader", "idle.leader_cores",
           [no_more_than(0.02)]),
    Target("elections under full load", "steady_leader.elections",
           [no_more_than(0)]),
    Target("write gap, membership changes, ms", "membership.gap_ms", []),
]

# Of the ZooKeeper port: the table in docs/performance.md.
TABLE = [Target(what, of, [check], "quorate-zk") for what, of, check in (
    ("writes/s, 64 x 4", "writes_64x4.rate", at_least(4, "zookeeper")),
    ("writes/s, 64 x 1", "writes_64x1.rate", at_least(3, "zookeeper")),
    ("writes/s of 100 kB at a follower, 15 x 1", "writes_100k.rate",
     at_least(1, "zookeeper")),
    ("writes/s of 1 MB at a follower, 15 x 1", "writes_1m.rate",
     at_least(1, "zookeeper")),
    ("reads/s, 64 x 4", "reads_local.rate", at_least(5, "zookeeper")),
    ("reads/s, 64 x 1", "reads_64x1.rate", at_least(0.7, "echo")),
    ("multis of ten/s, 64 x 1", "multi_64x1.rate", at_least(3, "zookeeper")),
    ("one write in flight, p50, ms", "one_write.p50_ms",
     at_most(0.7, "zookeeper")),
    ("one write after a burst, p50, ms", "after_burst.p50_ms",
     at_most(1, "zookeeper")),
    ("reads/s of 900 kB, 1,000 x 1", "herd.rate", at_least(2, "zookeeper")),
    ("a small read beside them, max, ms", "herd.reader_max_ms",
     no_more_than(50)),
    ("connections lost by them", "herd.lost_connections", no_more_than(0)),
    ("writes at a fixed rate, p99, ms", "writes_fixed_rate.p99_ms",
     at_most(1 / 4, "zookeeper")),
    ("a client's write gap, leader killed, ms", "failover.gap_ms",
     at_most(1 / 4, "zookeeper")),
    ("60 MB to a new member nearby, s", "catch_up_0ms.seconds",
     at_most(1, "zookeeper")),
    ("60 MB to a new member 60 ms away, s", "catch_up_60ms.seconds",
     at_most(1, "zookeeper")),
    ("idle sessions, a member's CPU, % of a core", "idle_sessions.cpu_percent",
     at_most(1 / 3, "zookeeper")),
    ("idle sessions, a member's memory, MiB", "idle_sessions.memory_mib",
     at_most(1 / 3, "zookeeper")))]


def above(value):
    """A measured value of which only a lower bound is known, as JSON has it."""
    return {"above": value}


def summary_of(values):
    """Median, least, greatest and how many. "above" names those of the three
    that are lower bounds, as a value that they depend on is one."""
    bounds = [value["above"] if isinstance(value, dict) else value
              for value in values]
    highest = [math.inf if isinstance(value, dict) else value
               for value in values]
    functions = {"median": statistics.median, "min": min, "max": max}
    summary = {name: of(bounds) for name, of in functions.items()}
    summary["rounds"] = len(values)
    summary["values"] = list(values)
    summary["above"] = [name for name, of in functions.items()
                        if of(highest) != summary[name]]
    return summary


def summarise(rounds):
    """`rounds`: (system, work, measures) as they came. Returns, for each
    "work.measure" and system, what summary_of() does."""
    values = collections.defaultdict(lambda: collections.defaultdict(list))
    for system, work, measures in rounds:
        for name, value in measures.items():
            if value is not None:
                values["%s.%s" % (work, name)][system].append(value)
    return {
        measure: {system: summary_of(seen)
                  for system, seen in by_system.items()}
        for measure, by_system in values.items()}


def median_range(value):
    """Least and greatest that the median may be."""
    least = value["median"]
    return least, math.inf if "median" in value["above"] else least


def ratio(ours, theirs):
    """Least and greatest quotient of the medians; None if one is missing."""
    if not (ours and theirs and theirs["min"]):
        return None
    a, b = median_range(ours), median_range(theirs)
    return a[0] / b[1], a[1] / b[0]


def is_met(check, figure):
    """None: the figure is not known well enough."""
    verdicts = {bound >= check.limit if check.relation == "at least"
                else bound <= check.limit for bound in figure}
    return verdicts.pop() if len(verdicts) == 1 else None


def judge(target, summary):
    """(text, figure, met) for each check. A figure is the least and the
    greatest that it may be; it and `met` are None if a value is missing."""
    verdicts = []
    ours = summary.get(target.measure, {}).get(target.ours)
    for check in target.checks:
        if check.against is None:
            wanted = "%s %g" % (check.relation, check.limit)
            figure = median_range(ours) if ours else None
        else:
            system, measure = check.against
            wanted = "%s %.3g x %s" % (check.relation, check.limit, system)
            if measure:
                wanted += " (%s)" % measure
            theirs = summary.get(measure or target.measure, {}).get(system)
            figure = ratio(ours, theirs)
        verdicts.append((wanted, figure, is_met(check, figure) if figure
                         else None))
    return verdicts


def number(value: float | dict[str, float] | None) -> str:
    if value is None:
        return "-"
    if isinstance(value, dict):
        return "above " + number(value["above"])
    if abs(value) >= 1000:
        return format(round(value), ",")
    return "%.3g" % value


def range_text(figure):
    if figure is None or figure == (0, math.inf):
        return "-"
    least, greatest = figure
    if greatest == math.inf:
        return "above " + number(least)
    return number(least) if least == greatest else "below " + number(greatest)


def with_spread(value):
    if not value:
        return "-"
    median, least, greatest = (
        number(above(value[name]) if name in value["above"] else value[name])
        for name in ("median", "min", "max"))
    if value["rounds"] == 1:
        return median
    return "%s (%s..%s)" % (median, least, greatest)


def rows(summary, systems, targets=TARGETS):
    """Heads, then a row for each check of each target that was measured."""
    yield ["work"] + list(systems) + ["target", "ratio", ""]
    for target in targets:
        measured = summary.get(target.measure)
        if not measured:
            continue
        values = [with_spread(measured.get(system)) for system in systems]
        verdicts = judge(target, summary) or [("-", None, None)]
        if "baseline" in measured:
            verdicts.append(("quorate-zk / baseline", ratio(
                measured.get("quorate-zk"), measured["baseline"]), None))
        for i, (wanted, figure, met) in enumerate(verdicts):
            head = [target.what] + values if i == 0 else [""] * (
                len(systems) + 1)
            verdict = {True: "met", False: "MISSED", None: ""}[met]
            yield head + [wanted, range_text(figure), verdict]


def table(summary, systems, targets=TARGETS):
    return align(list(rows(summary, systems, targets)))


def markdown(summary, systems, targets=TARGETS):
    heads, *lines = rows(summary, systems, targets)
    text = ["| %s |" % " | ".join(line) for line in (heads, *lines)]
    return "\n".join([text[0], "|---" * len(heads) + "|", *text[1:]])


def align(lines: list[list[str]]) -> str:
    widths = [max(len(line[i]) for line in lines)
              for i in range(len(lines[0]))]
    return "\n".join(
        "  ".join(cell.ljust(width) for cell, width in zip(line, widths))
        .rstrip() for line in lines)


COLOURS = {"quorate": "#1b7f5c", "zookeeper": "#b5651d", "etcd": "#3a6ea5",
           "quorate-zk": "#0f5c41"}
STYLE = """body { font: 15px sans-serif; margin: 2em auto; max-width: 62em;
color: #222; background: #fff } table { border-collapse: collapse }
td, th { text-align: left; padding: .25em .8em .25em 0;
border-bottom: 1px solid #ddd } .MISSED { color: #b00020 }
.met { color: #1b7f5c } svg { margin: .6em 1em .6em 0 }"""


def plot(target, measured, systems):
    """Bars of the medians, with a line from least to greatest."""
    present = [system for system in systems if system in measured]
    top = max(measured[system]["max"] for system in present) or 1
    width, bar, left = 420, 26, 90
    parts = ['<svg xmlns="http://www.w3.org/2000/svg" role="img" width="%d" '
             'height="%d"><text x="0" y="14" font-weight="bold">%s</text>' %
             (width, 30 + bar * len(present), html.escape(target.what))]
    scale = (width - left - 100) / top
    for i, system in enumerate(present):
        value = measured[system]
        y = 24 + bar * i
        parts.append(
            '<text x="0" y="%d">%s</text><rect x="%d" y="%d" width="%.1f" '
            'height="%d" fill="%s"/><path d="M%.1f %d H%.1f" '
            'stroke="#222"/><text x="%.1f" y="%d">%s</text>' %
            (y + 14, system, left, y, value["median"] * scale, bar - 8,
             COLOURS.get(system, "#777"), left + value["min"] * scale, y + 9,
             left + value["max"] * scale, left + value["max"] * scale + 6,
             y + 14, with_spread({**value, "rounds": 1})))
    return "".join(parts) + "</svg>"


def page(summary, systems, facts, targets=TARGETS):
    """One HTML file that needs nothing else."""
    heads, *lines = rows(summary, systems, targets)
    text = ["<!doctype html><html lang=\"en\"><meta charset=\"utf-8\">"
            "<title>Quorate beside its peers</title><style>%s</style>"
            "<h1>Quorate beside its peers</h1>" % STYLE,
            "<p>%s</p>" % html.escape(facts),
            "<p>Medians of the rounds, with least and greatest in "
            "parentheses. Absolute figures are the machine's; compare those of "
            "one run.</p><table><tr>"]
    text += ["<th>%s</th>" % html.escape(head) for head in heads]
    for line in lines:
        text.append("</tr><tr>")
        text += ['<td class="%s">%s</td>' % (cell if cell in ("met", "MISSED")
                                             else "", html.escape(cell))
                 for cell in line]
    text.append("</tr></table>")
    text += [plot(target, summary[target.measure], systems)
             for target in targets if summary.get(target.measure)]
    return "\n".join(text) + "</html>\n"
