# TLS, passwords and ACLs.

load("//tests/end_to_end:defs.bzl", "BROKERD", "STEADY_WRITER", "script_tests")

script_tests({
    "certificates": [],
    "private_lock": [],
    "private_znodes": [],
    "secrets_in_errors": BROKERD,
    "tls": BROKERD + STEADY_WRITER,
    "tls_migration": BROKERD + STEADY_WRITER,
    "two_teams": BROKERD + ["//docs:security.md"],
})
