# What plain tools/test runs. After tools/demo, it must take about as long as the
# demo did, and need neither user namespaces nor more than `tools/setup core`.
test_suite(
    name = "core",
    tests = [
        "//broker/controller:test",
        "//coord/consensus:test",
        "//coord/storage:test",
        "//coord/tree:test",
        "//tests/end_to_end:member_identity_rules_test",
        "//tests/end_to_end:member_rules_test",
        "//tests/end_to_end:readme_test",
        "//tests/end_to_end:three_links_test",
        "//tests/end_to_end:tour_test",
        "//tests/faults:incident_test",
        "//tests/scenarios:lessons_test",
        "//tests/scenarios:scenarios_test",
        "//tests/simulation/core:swarm_test",
    ],
)
