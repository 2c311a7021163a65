# Backups, rescues, and machines that have lost their data.

load("//tests/end_to_end:defs.bzl", "python_test", "script_tests")

script_tests({
    "catching_up": [],
    "conflict_resolution": [],
    "operator_mistakes": [],
    "rebuilt_machine_advice": [],
    "reprovision": [],
    "rescue": [],
    "snapshot": [],
    "startup_errors": [],
    "undo": [],
})

python_test(
    name = "balanced_backup_test",
    options = ["--members=3"],
)
