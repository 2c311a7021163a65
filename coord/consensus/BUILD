load("@quorate_rules_shell//shell:sh_test.bzl", "sh_test")
load("//tools/build_rules:defs.bzl", "folder_library", "folder_tests", "library", "test")

# See coord/base/server_guard.h.
GUARDED = [
    "membership/configuration.cc",
    "membership/configuration_change.cc",
]

exports_files(GUARDED)

folder_library(
    name = "consensus",
    alone = GUARDED + ["membership/admission_rules.cc"],
    exclude = ["guard.*"],
    deps = [
        ":guard",
        "//coord/base",
    ],
)

# The same code with guards that tests can switch off (guard.h). A program that
# depends on both kinds does not link.
folder_library(
    name = "consensus_mutable",
    testonly = True,
    exclude = ["guard.*"],
    deps = [
        ":guard_mutable",
        "//coord/base",
    ],
)

library(
    name = "guard",
    srcs = ["guard.cc"],
    hdrs = ["guard.h"],
    alwayslink = True,
)

library(
    name = "guard_mutable",
    testonly = True,
    srcs = ["guard.cc"],
    hdrs = ["guard.h"],
    alwayslink = True,
    defines = ["QUORATE_MUTATIONS"],
)

test(
    name = "mutable_test",
    size = "medium",
    srcs = [
        "guards_test.cc",
        "membership/admission_stream_test.cc",
        "membership/configuration_quorum_test.cc",
    ],
    level = 1,
    deps = [
        "//coord/consensus/testing:testing_mutable",
        "//tests/support",
    ],
)

folder_tests(
    # The message Founded clashes with the function in test_members.h.
    apart = [[
        "catching_up_test.cc",
        "life_cycle/conflict_test.cc",
        "core_regression_test.cc",
        "core_snapshot_test.cc",
        "core_test.cc",
        "state/disk_probe_test.cc",
        "election/election_test.cc",
        "life_cycle/founding_test.cc",
        "leader/offers_test.cc",
        "leader/old_log_sender_test.cc",
        "log/log_view_test.cc",
        "state/persist_queue_test.cc",
        "life_cycle/ensemble_choice_test.cc",
        "life_cycle/lost_disk_test.cc",
        "state/static_membership_test.cc",
        "state/leader/progress_test.cc",
    ] + glob(["promises/*_test.cc"])],
    exclude = [
        "guards_test.cc",
        "membership/admission_stream_test.cc",
        "membership/configuration_quorum_test.cc",
    ],
    optimised = [
        "log/log_view_model_test.cc",
        "state/static_membership_random_test.cc",
    ],
    deps = [
        ":consensus",
        "//coord/consensus/testing",
        "//tests/support",
    ],
)

filegroup(
    name = "guard_archives",
    testonly = True,
    srcs = [
        ":guard",
        ":guard_mutable",
    ],
    output_group = "archive",
)

sh_test(
    name = "guard_twins_test",
    size = "small",
    srcs = ["guard_twins_test.sh"],
    args = ["$(rootpaths :guard_archives)"],
    data = [":guard_archives"],
)
