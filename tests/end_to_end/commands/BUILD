# The command line: arguments, streams, znodes, locks, local clusters and drills.

load("//tests/end_to_end:defs.bzl", "BROKERD", "DRILL", "PARTITION", "python_test", "script_tests")

script_tests({
    "arguments": BROKERD,
    "cli": [],
    "counter_wraparound": [],
    "drill": DRILL,
    "ensemble_choice": BROKERD,
    "local_cluster": [],
    "lock": [],
    "network_partition": PARTITION,
    "outage_drill": BROKERD + DRILL,
    "results_under_faults": PARTITION + ["//tests/compatibility:adopt_copy"],
    "shell": [],
    "slow_reader": BROKERD,
    "standard_streams": BROKERD + DRILL,
    "subtree": [],
    "watch": [],
})

python_test(
    name = "command_guard_test",
    files = {"QUORATE_BROKERD": BROKERD[0]},
    options = [
        "--members=1",
        "--brokers=1",
    ],
)

python_test(
    name = "lock_stop_test",
    files = {"LIBFAULTY": "//tests/faults/preload:libfaulty.so"},
    options = ["--members=1"],
)
