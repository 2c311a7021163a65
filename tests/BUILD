# What plain tools/test runs. After tools/demo, it must take about as long as the
# demo did, and need neither user namespaces nor more than `tools/setup core`.
# It prints the comment after each label.
test_suite(
    name = "core",
    tests = [
        "//broker/controller:test",  # the controller's election, its fencing, and the placing of partitions
        "//coord/consensus:test",  # the protocol's promises: elections, replication and joint consensus
        "//coord/storage:test",  # the log and the snapshots on disk
        "//coord/tree:test",  # znodes, sessions, watches, ACLs and quotas
        "//tests/end_to_end/membership:fewer_voters_test",  # that no command takes the last spare voter unasked, with real processes
        "//tests/end_to_end/membership:member_identity_rules_test",  # the rules on a member's identity and disk, with real processes
        "//tests/end_to_end/membership:member_rules_test",  # the rules on joining, promoting and removing, with real processes
        "//tests/end_to_end/manual:readme_test",  # the README's quick start, and the output that it shows
        "//tests/end_to_end/membership:outage_defences_test",  # each of the outage's three defences by itself, and the recovery
        "//tests/end_to_end/manual:tour_test",  # the tour, and the output that it shows
        "//tests/faults:incident_test",  # the incident's faults and a split in the middle of a change of the voters, on real processes, judged by what the clients saw
        "//tests/scenarios:lessons_test",  # that each lesson ends in harm without its rule, and in none with it
        "//tests/scenarios:scenarios_test",  # scripted schedules of messages and crashes, including one for each rule
        "//tests/simulation/core:swarm_test",  # the protocol under random faults, in a simulator
    ],
)
