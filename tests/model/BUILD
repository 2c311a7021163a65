load("//tools/build_rules:defs.bzl", "script_test")

script_test(
    name = "core_test",
    size = "large",
    arguments = ["core.pml"],
    data = ["spin.sh"],
)

script_test(
    name = "changes_test",
    size = "medium",
    arguments = ["changes.pml"],
    data = ["spin.sh"],
)

script_test(
    name = "life_cycle_test",
    size = "medium",
    arguments = [
        "life_cycle.pml",
        "histories.pml",
    ],
    data = ["spin.sh"],
)
