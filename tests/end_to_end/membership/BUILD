# Founding an ensemble, and changing its members and their addresses.

load("//tests/end_to_end:defs.bzl", "BROKERD", "PARTITION", "STEADY_WRITER", "python_test", "script_tests")

script_tests({
    "apply": STEADY_WRITER,
    "bad_first_endpoint": PARTITION,
    "changing_host_names": [],
    "cut_link": [],
    "fewer_voters": [],
    "init": [],
    "limits_retry": [],
    "member_identity_rules": [],
    "member_quorum_rules": [],
    "member_rules": [],
    "moved_member": BROKERD,
    "name_server_outage": BROKERD + ["name_server.py"],
    "newcomers": [],
    "outage_defences": BROKERD,
    "playbook": STEADY_WRITER,
    "readiness": [],
    "removed_founder": [],
    "resize": STEADY_WRITER,
    "shared_host_name": BROKERD,
    "unsafe_static": [],
})

python_test(
    name = "init_random_test",
    options = ["--own-network"],
)
