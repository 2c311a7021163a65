# The broker, with its producers, consumers and workers.

load("//tests/end_to_end:defs.bzl", "BROKERD", "python_test", "script_tests")

script_tests({
    "bad_input": BROKERD,
    "consumer_groups": BROKERD,
    "local_brokers": BROKERD,
    "log_recovery": BROKERD,
    "maintenance": BROKERD + ["slow_link.py"],
    "moved_broker": BROKERD,
    "produce_consume": BROKERD,
    "repeated_format": BROKERD,
    "replay_advice": BROKERD,
    "replica_count": BROKERD,
    "set_aside_logs": BROKERD,
    "stale_endpoints": BROKERD,
})

python_test(
    name = "worker_test",
    files = {"QUORATE_BROKERD": BROKERD[0]},
    options = [
        "--members=1",
        "--brokers=1",
    ],
)

python_test(
    name = "worker_faults_test",
    files = {"QUORATE_BROKERD": BROKERD[0]},
    options = [
        "--members=1",
        "--brokers=3",
    ],
)
