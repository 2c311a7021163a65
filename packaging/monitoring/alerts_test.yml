# For `promtool test rules`. Most cases have one source that must raise the alert,
# though not at once, and similar sources that must not.

rule_files: [alerts.yml]

tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="quorate",instance="a"}', values: 0x40}
      - {series: 'up{job="quorate",instance="b"}', values: 1x40}
      - {series: 'up{job="other",instance="a"}', values: 0x40}
    alert_rule_test:
      - {alertname: QuorateDown, eval_time: 0m}
      - alertname: QuorateDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: warning}
            exp_annotations:
              summary: Prometheus cannot reach a.
              description: Check the process and its log.

  - interval: 1m
    input_series:
      - {series: 'quorate_role{job="quorate",instance="a",role="leader"}', values: 0x40}
      - {series: 'quorate_role{job="quorate-2",instance="a",role="leader"}', values: 0x40}
      - {series: 'quorate_role{job="quorate-2",instance="b",role="leader"}', values: 1x40}
      - {series: 'up{job="quorate-2",instance="b"}', values: 1x40}
    alert_rule_test:
      - {alertname: QuorateNoLeader, eval_time: 0m}
      - alertname: QuorateNoLeader
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: quorate, severity: critical}
            exp_annotations:
              summary: The ensemble quorate has no leader.
              description: Start a majority of the voters, and check the network between them. If you have removed or renamed the job, silence this alert for six hours.

  - interval: 1m
    input_series:
      - {series: 'up{job="quorate",instance="a"}', values: 0x40}
    alert_rule_test:
      - {alertname: QuorateNoLeader, eval_time: 0m}
      - alertname: QuorateNoLeader
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: quorate, severity: critical}
            exp_annotations:
              summary: The ensemble quorate has no leader.
              description: Start a majority of the voters, and check the network between them. If you have removed or renamed the job, silence this alert for six hours.

  - interval: 1m
    input_series:
      - {series: 'quorate_failures_tolerated{job="quorate",instance="a"}', values: 0x40}
      - {series: 'quorate_members{job="quorate",instance="a",kind="voter"}', values: 3x40}
      - {series: 'quorate_failures_tolerated{job="single",instance="a"}', values: 0x40}
      - {series: 'quorate_members{job="single",instance="a",kind="voter"}', values: 1x40}
      - {series: 'quorate_failures_tolerated{job="whole",instance="a"}', values: 1x40}
      - {series: 'quorate_members{job="whole",instance="a",kind="voter"}', values: 3x40}
    alert_rule_test:
      - {alertname: QuorateNoFailureToSpare, eval_time: 0m}
      - alertname: QuorateNoFailureToSpare
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: warning}
            exp_annotations:
              summary: The ensemble quorate has no voter to spare.
              description: Run `quorate member list`, then repair or replace the voters that are down, or add one. Ask `quorate member can-stop` before you stop any.

  - interval: 1m
    input_series:
      - {series: 'quorate_serving{job="quorate",instance="a"}', values: 0x40}
      - {series: 'quorate_up{job="quorate",instance="a"}', values: 1x40}
      - {series: 'quorate_broker_ready{job="quorate",instance="b"}', values: 1x40}
    alert_rule_test:
      - {alertname: QuorateNotServing, eval_time: 0m}
      - alertname: QuorateNotServing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: warning}
            exp_annotations:
              summary: a runs but does not serve clients.
              description: Its /readyz gives the reason.

  - interval: 1m
    input_series:
      - {series: 'quorate_epoch{job="quorate",instance="a"}', values: 1+1x40}
      - {series: 'quorate_epoch{job="calm",instance="a"}', values: 1 2 3x38}
    alert_rule_test:
      - {alertname: QuorateRepeatedElections, eval_time: 0m}
      - alertname: QuorateRepeatedElections
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning}
            exp_annotations:
              summary: The ensemble quorate keeps electing leaders.
              description: Check the network and quorate_fsync_seconds.

  - interval: 1m
    input_series:
      - {series: 'quorate_learners_unfit{job="quorate",instance="a"}', values: 1x40}
      - {series: 'quorate_learners_unfit{job="caught-up",instance="a"}', values: 1x10 0x30}
    alert_rule_test:
      - {alertname: QuorateLearnerStuck, eval_time: 0m}
      - alertname: QuorateLearnerStuck
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning}
            exp_annotations:
              summary: A learner of quorate does not become fit for promotion.
              description: Run quorate member list for the reason.

  - interval: 1m
    input_series:
      - {series: 'quorate_configuration_joint{job="quorate",instance="a"}', values: 1x40}
      - {series: 'quorate_configuration_joint{job="stable",instance="a"}', values: 0x40}
    alert_rule_test:
      - {alertname: QuorateChangeStuck, eval_time: 0m}
      - alertname: QuorateChangeStuck
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning}
            exp_annotations:
              summary: A membership change of quorate cannot commit.
              description: Start a majority of both the old and the new voters.

  - interval: 1m
    input_series:
      - {series: 'quorate_refusals_total{job="quorate",instance="a",rule="4"}', values: 0+1x40}
      - {series: 'quorate_refusals_total{job="growing",instance="a",rule="14"}', values: 0+1x40}
    alert_rule_test:
      - {alertname: QuorateForeignMember, eval_time: 0m}
      - alertname: QuorateForeignMember
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning}
            exp_annotations:
              summary: Foreign or wiped members have repeatedly contacted quorate.
              description: Find the refusals by rule 1 or 4 in the log, and look for their sender in `quorate member list`. A wiped machine that is listed under a new id has rejoined, so leave it running. For any other, check its ensemble with `quorate status`, and the addresses in its flags.

  - interval: 1m
    input_series:
      - {series: 'quorate_fsync_seconds_bucket{job="quorate",instance="a",le="0.1"}', values: 0+9x40}
      - {series: 'quorate_fsync_seconds_bucket{job="quorate",instance="a",le="1"}', values: 0+10x40}
      - {series: 'quorate_fsync_seconds_bucket{job="quorate",instance="a",le="+Inf"}', values: 0+10x40}
      - {series: 'quorate_fsync_seconds_bucket{job="quorate",instance="b",le="0.1"}', values: 0+10x40}
      - {series: 'quorate_fsync_seconds_bucket{job="quorate",instance="b",le="1"}', values: 0+10x40}
      - {series: 'quorate_fsync_seconds_bucket{job="quorate",instance="b",le="+Inf"}', values: 0+10x40}
    alert_rule_test:
      - {alertname: QuorateSlowFsync, eval_time: 0m}
      - alertname: QuorateSlowFsync
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: warning}
            exp_annotations:
              summary: The log of a often needs more than 130 ms to sync.
              description: Give it a faster disk, or one of its own.

  - interval: 1m
    input_series:
      - {series: 'quorate_disk_free_bytes{job="quorate",instance="a"}', values: 1000000000x40}
      - {series: 'quorate_disk_free_bytes{job="quorate",instance="b"}', values: 2000000000x40}
      - {series: 'quorate_disk_free_bytes{job="quorate",instance="c"}', values: 900000000x40}
      - {series: 'quorate_history_bytes{job="quorate",instance="a"}', values: 0x40}
      - {series: 'quorate_history_bytes{job="quorate",instance="b"}', values: 0x40}
      - {series: 'quorate_history_bytes{job="quorate",instance="c"}', values: 900000000x40}
      - {series: 'quorate_broker_disk_free_bytes{job="quorate",instance="d"}', values: 1000000000x40}
      - {series: 'quorate_broker_disk_free_bytes{job="quorate",instance="e"}', values: 2000000000x40}
    alert_rule_test:
      - {alertname: QuorateDiskLow, eval_time: 0m}
      - alertname: QuorateDiskLow
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: warning}
            exp_annotations:
              summary: a has less than 1 GiB of disk left.
              description: Free or add space before writes are refused.
          - exp_labels: {job: quorate, instance: d, severity: warning}
            exp_annotations:
              summary: d has less than 1 GiB of disk left.
              description: Free or add space before writes are refused.

  - interval: 1m
    input_series:
      - {series: 'quorate_broker_disk_full{job="quorate",instance="a"}', values: 1x40}
      - {series: 'quorate_disk_full{job="quorate",instance="b"}', values: 0x40}
    alert_rule_test:
      - {alertname: QuorateDiskFull, eval_time: 0m}
      - alertname: QuorateDiskFull
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: critical}
            exp_annotations:
              summary: a refuses writes because its disk is full.
              description: Free or add space.

  - interval: 1m
    input_series:
      - {series: 'quorate_tls_certificate_expiry_timestamp_seconds{job="quorate",instance="a"}', values: 1200000x40}
      - {series: 'quorate_tls_certificate_expiry_timestamp_seconds{job="quorate",instance="b"}', values: 1300000x40}
    alert_rule_test:
      - {alertname: QuorateCertificateExpiring, eval_time: 0m}
      - alertname: QuorateCertificateExpiring
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: warning}
            exp_annotations:
              summary: The certificate of a has less than 14 days left.
              description: Renew it.

  # The certificate is renewed after three hours, but its CA expires only an hour after the old one.
  - interval: 5m
    input_series:
      - {series: 'quorate_tls_certificate_expiry_timestamp_seconds{job="quorate",instance="a"}', values: 1213200x35 1216800x24}
    alert_rule_test:
      - alertname: QuorateCertificateExpiring
        eval_time: 240m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: warning}
            exp_annotations:
              summary: The certificate of a has less than 14 days left.
              description: Renew it.

  # Certificates last three hours. Both are renewed after two, and only b's after four.
  - interval: 5m
    input_series:
      - {series: 'quorate_tls_certificate_expiry_timestamp_seconds{job="quorate",instance="a"}', values: 10800x23 18000x47}
      - {series: 'quorate_tls_certificate_expiry_timestamp_seconds{job="quorate",instance="b"}', values: 10800x23 18000x23 25200x23}
    alert_rule_test:
      - {alertname: QuorateCertificateExpiring, eval_time: 235m}
      - alertname: QuorateCertificateExpiring
        eval_time: 270m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: warning}
            exp_annotations:
              summary: The certificate of a has less than 14 days left.
              description: Renew it.

  - interval: 1m
    input_series:
      - {series: 'quorate_unsafe_static_membership{job="quorate",instance="a"}', values: 1x40}
      - {series: 'quorate_broker_unsafe{job="quorate",instance="b"}', values: 0x40}
    alert_rule_test:
      - {alertname: QuorateUnsafeFlag, eval_time: 0m}
      - alertname: QuorateUnsafeFlag
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: critical}
            exp_annotations:
              summary: a runs with an unsafe flag and may lose data.
              description: Use these flags only in drills.

  - interval: 1m
    input_series:
      - {series: 'quorate_role{job="quorate",instance="a",role="stopped"}', values: 1x40}
      - {series: 'quorate_role{job="quorate",instance="b",role="stopped"}', values: 0x40}
      - {series: 'quorate_role{job="quorate",instance="b",role="leader"}', values: 1x40}
    alert_rule_test:
      - {alertname: QuorateSecondEnsemble, eval_time: 0m}
      - alertname: QuorateSecondEnsemble
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, role: stopped, severity: critical}
            exp_annotations:
              summary: a has stopped because of another ensemble or another history.
              description: Its log says what it saw. Its data is kept; see `quorate member resume --help`.

  - interval: 1m
    input_series:
      - {series: 'quorate_conflict{job="quorate",instance="a",kind="history"}', values: 0x10 1x30}
      - {series: 'quorate_conflict{job="quorate",instance="a",kind="ensemble"}', values: 0x40}
    alert_rule_test:
      - {alertname: QuorateConflict, eval_time: 0m}
      - alertname: QuorateConflict
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, kind: history, severity: critical}
            exp_annotations:
              summary: a has met another history.
              description: Clients may have seen two different trees. Run `quorate status` on both sides.

  - interval: 1m
    input_series:
      - {series: 'quorate_broker_is_controller{job="quorate",instance="a"}', values: 1x40}
      - {series: 'quorate_broker_is_controller{job="quorate",instance="b"}', values: 1x40}
      - {series: 'quorate_broker_is_controller{job="other",instance="a"}', values: 1x40}
    alert_rule_test:
      - {alertname: QuorateTwoControllers, eval_time: 0m}
      - alertname: QuorateTwoControllers
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: quorate, severity: critical}
            exp_annotations:
              summary: Several brokers of quorate act as the controller.
              description: Run quorate controller show. If it names two ensembles, see "A second ensemble has formed" in docs/recovery.md.

  - interval: 1m
    input_series:
      - {series: 'quorate_broker_is_controller{job="quorate",instance="a"}', values: 0x40}
      - {series: 'quorate_broker_is_controller{job="other",instance="a"}', values: 1x40}
    alert_rule_test:
      - {alertname: QuorateNoController, eval_time: 0m}
      - alertname: QuorateNoController
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: quorate, severity: critical}
            exp_annotations:
              summary: No broker of quorate is the controller.
              description: Check that the brokers run and reach the ensemble. If you have removed them all or renamed the job, silence this alert for six hours.

  - interval: 1m
    input_series:
      - {series: 'quorate_controller_partitions_under_replicated{job="quorate",instance="a"}', values: 2x40}
      - {series: 'quorate_controller_partitions_under_replicated{job="other",instance="a"}', values: 0x40}
    alert_rule_test:
      - {alertname: QuorateUnderReplicated, eval_time: 0m}
      - alertname: QuorateUnderReplicated
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning}
            exp_annotations:
              summary: Partitions of quorate have replicas that are out of sync.
              description: Run quorate broker list to find the broker that is down or slow.

  - interval: 1m
    input_series:
      - {series: 'quorate_broker_replicas_offline{job="quorate",instance="a"}', values: 1x40}
      - {series: 'quorate_broker_replicas_offline{job="quorate",instance="b"}', values: 0x40}
    alert_rule_test:
      - {alertname: QuorateReplicaOffline, eval_time: 0m}
      - alertname: QuorateReplicaOffline
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: warning}
            exp_annotations:
              summary: a has damaged or missing logs.
              description: Run quorate topic describe to see whether a whole copy is left.

  - interval: 1m
    input_series:
      - {series: 'quorate_tree_bytes{job="quorate",instance="a"}', values: 85x40}
      - {series: 'quorate_tree_bytes{job="quorate",instance="b"}', values: 75x40}
      - {series: 'quorate_tree_limit_bytes{job="quorate",instance="a"}', values: 100x40}
      - {series: 'quorate_tree_limit_bytes{job="quorate",instance="b"}', values: 100x40}
    alert_rule_test:
      - {alertname: QuorateTreeLarge, eval_time: 0m}
      - alertname: QuorateTreeLarge
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: warning}
            exp_annotations:
              summary: The tree at a takes over 80 % of its limit.
              description: Find what has grown with `quorate du` and delete it, or give the members more memory.

  - interval: 1m
    input_series:
      - {series: 'quorate_tree_bytes{job="quorate",instance="a"}', values: 100x40}
      - {series: 'quorate_tree_bytes{job="quorate",instance="b"}', values: 95x40}
      - {series: 'quorate_tree_limit_bytes{job="quorate",instance="a"}', values: 100x40}
      - {series: 'quorate_tree_limit_bytes{job="quorate",instance="b"}', values: 100x40}
    alert_rule_test:
      - {alertname: QuorateTreeFull, eval_time: 0m}
      - alertname: QuorateTreeFull
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: critical}
            exp_annotations:
              summary: The tree at a has reached its limit.
              description: Find what has grown with `quorate du` and delete it, or give the members more memory.

  # One member is enough, and the alert ends with the remedy. A count that a
  # member has only while it replays its log raises nothing.
  - interval: 1m
    input_series:
      - {series: 'quorate_high_sequence_znodes{job="quorate",instance="a"}', values: 1x29 0x10}
      - {series: 'quorate_high_sequence_znodes{job="quorate",instance="b"}', values: 1x9 0x30}
      - {series: 'quorate_high_sequence_znodes{job="quorate-2",instance="a"}', values: 0x18 1 1 0x19}
    alert_rule_test:
      - {alertname: QuorateSequenceHigh, eval_time: 0m}
      - {alertname: QuorateSequenceHigh, eval_time: 30m}
      - alertname: QuorateSequenceHigh
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning}
            exp_annotations:
              summary: A znode of quorate is running out of sequence numbers, and ZooKeeper's clients can then take no lock on it.
              description: Find its path by searching the members' logs for "sequence numbers", and follow "Renew a znode's sequence" in docs/monitoring.md.

  # Discovery drops a dead member. The alert goes on without a gap, for six hours.
  - interval: 1m
    input_series:
      - {series: 'up{job="quorate",instance="a"}', values: 1x4 0x4 stale}
      - {series: 'quorate_role{job="quorate",instance="a",role="leader"}', values: 1x4 stale}
      - {series: 'up{job="other",instance="a"}', values: 1x4 stale}
    alert_rule_test:
      - {alertname: QuorateNoLeader, eval_time: 5m}
      - {alertname: QuorateNoLeader, eval_time: 375m}
      - alertname: QuorateNoLeader
        eval_time: 9m
        exp_alerts: &QuorateNoLeader
          - exp_labels: {job: quorate, severity: critical}
            exp_annotations:
              summary: The ensemble quorate has no leader.
              description: Start a majority of the voters, and check the network between them. If you have removed or renamed the job, silence this alert for six hours.
      - {alertname: QuorateNoLeader, eval_time: 10m, exp_alerts: *QuorateNoLeader}
      - {alertname: QuorateNoLeader, eval_time: 11m, exp_alerts: *QuorateNoLeader}
      - {alertname: QuorateNoLeader, eval_time: 365m, exp_alerts: *QuorateNoLeader}

  # The last broker vanishes while it is the controller.
  - interval: 1m
    input_series:
      - {series: 'quorate_broker_is_controller{job="quorate",instance="a"}', values: 1x4 stale}
    alert_rule_test:
      - {alertname: QuorateNoController, eval_time: 6m}
      - {alertname: QuorateNoController, eval_time: 370m}
      - alertname: QuorateNoController
        eval_time: 7m
        exp_alerts: &QuorateNoController
          - exp_labels: {job: quorate, severity: critical}
            exp_annotations:
              summary: No broker of quorate is the controller.
              description: Check that the brokers run and reach the ensemble. If you have removed them all or renamed the job, silence this alert for six hours.
      - {alertname: QuorateNoController, eval_time: 360m, exp_alerts: *QuorateNoController}

  # A disk hangs for good in one ensemble, and briefly in another.
  - interval: 1m
    input_series:
      - {series: 'quorate_failures_tolerated{job="quorate",instance="a"}', values: 0 -1x40}
      - {series: 'quorate_failures_tolerated{job="brief",instance="a"}', values: 0x19 -1 0x20}
      - {series: 'quorate_failures_tolerated{job="single",instance="a"}', values: 0x40}
    alert_rule_test:
      - {alertname: QuorateNoQuorum, eval_time: 1m}
      - alertname: QuorateNoQuorum
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: quorate, severity: critical}
            exp_annotations:
              summary: The ensemble quorate has a leader, but too few working voters to store a write.
              description: Run `quorate member list`, and check the voters' disks and the network between them.

  # The member of a second ensemble takes each role in turn, and is then retired.
  - interval: 1m
    input_series:
      - {series: 'quorate_member_info{job="quorate",instance="a",ensemble="a1"}', values: 1x40}
      - {series: 'quorate_role{job="quorate",instance="a",role="leader"}', values: 1x40}
      - {series: 'quorate_member_info{job="quorate",instance="b",ensemble="b2"}', values: 1x40}
      - {series: 'quorate_role{job="quorate",instance="b",role="leader"}', values: 1x4 0x35}
      - {series: 'quorate_role{job="quorate",instance="b",role="follower"}', values: 0x4 1x4 0x30}
      - {series: 'quorate_role{job="quorate",instance="b",role="candidate"}', values: 0x9 1x4 0x25}
      - {series: 'quorate_role{job="quorate",instance="b",role="learner"}', values: 0x14 1x4 0x20}
      - {series: 'quorate_role{job="quorate",instance="b",role="stopped"}', values: 0x19 1x20}
    alert_rule_test:
      - {alertname: QuorateTwoEnsembles, eval_time: 0m}
      - {alertname: QuorateTwoEnsembles, eval_time: 20m}
      - alertname: QuorateTwoEnsembles
        eval_time: 1m
        exp_alerts: &QuorateTwoEnsembles
          - exp_labels: {job: quorate, severity: critical}
            exp_annotations:
              summary: The members of quorate belong to different ensembles.
              description: Run `quorate status` with the addresses of all members, and follow "A second ensemble has formed" in docs/recovery.md before you stop any. If you want both ensembles, scrape them as separate jobs.
      - {alertname: QuorateTwoEnsembles, eval_time: 5m, exp_alerts: *QuorateTwoEnsembles}
      - {alertname: QuorateTwoEnsembles, eval_time: 10m, exp_alerts: *QuorateTwoEnsembles}
      - {alertname: QuorateTwoEnsembles, eval_time: 15m, exp_alerts: *QuorateTwoEnsembles}

  # Newcomers that wait, and an ensemble in another job, raise nothing.
  - interval: 1m
    input_series:
      - {series: 'quorate_member_info{job="quorate",instance="a",ensemble="a1"}', values: 1x40}
      - {series: 'quorate_role{job="quorate",instance="a",role="leader"}', values: 1x40}
      - {series: 'quorate_member_info{job="quorate",instance="b",ensemble="a1"}', values: 1x40}
      - {series: 'quorate_role{job="quorate",instance="b",role="learner"}', values: 1x40}
      - {series: 'quorate_member_info{job="quorate",instance="c",ensemble="00"}', values: 1x40}
      - {series: 'quorate_role{job="quorate",instance="c",role="joining"}', values: 1x40}
      - {series: 'quorate_member_info{job="quorate",instance="d",ensemble="00"}', values: 1x40}
      - {series: 'quorate_role{job="quorate",instance="d",role="founding"}', values: 1x40}
      - {series: 'quorate_member_info{job="quorate-2",instance="c",ensemble="b2"}', values: 1x40}
      - {series: 'quorate_role{job="quorate-2",instance="c",role="leader"}', values: 1x40}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', eval_time: 40m}

  # Four restarts raise the alert, even across a failed scrape. Three do not.
  - interval: 1m
    input_series:
      - {series: 'process_cpu_seconds_total{job="quorate",instance="a"}', values: 9 1 2 stale 1 2 1 2 1+1x40}
      - {series: 'process_cpu_seconds_total{job="quorate",instance="b"}', values: 9 1 2 1 2 1+1x40}
      - {series: 'process_cpu_seconds_total{job="other",instance="a"}', values: 9 1 2 1 2 1 2 1+1x40}
    alert_rule_test:
      - {alertname: QuorateRestarting, eval_time: 8m}
      - {alertname: QuorateRestarting, eval_time: 40m}
      - alertname: QuorateRestarting
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: quorate, instance: a, severity: warning}
            exp_annotations:
              summary: a has restarted at least four times in 30 minutes.
              description: Unless the restarts were planned, check its log, its memory limit and its liveness probe.

  # Reprovisioning three machines, three minutes apart, raises nothing.
  - interval: 1m
    input_series:
      - {series: 'quorate_refusals_total{job="quorate",instance="a",rule="4"}', values: 0 2x2 4x2 6x33}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', eval_time: 40m}

  # Replacing the leader's and the controller's machines raises nothing.
  - interval: 1m
    input_series:
      - {series: 'up{job="quorate",instance="a"}', values: 1x9 0 stale}
      - {series: 'quorate_role{job="quorate",instance="a",role="leader"}', values: 1x9 stale}
      - {series: 'up{job="quorate",instance="b"}', values: 1x40}
      - {series: 'quorate_role{job="quorate",instance="b",role="leader"}', values: 0x10 1x30}
      - {series: 'quorate_broker_is_controller{job="quorate",instance="c"}', values: 1x9 stale}
      - {series: 'quorate_broker_is_controller{job="quorate",instance="d"}', values: 0x10 1x30}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', eval_time: 40m}
