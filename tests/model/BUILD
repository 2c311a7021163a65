load("//tools/build_rules:defs.bzl", "script_test")

script_test(
    name = "life_cycle_test",
    size = "medium",
    arguments = [
        "life_cycle.pml",
        "histories.pml",
    ],
)
