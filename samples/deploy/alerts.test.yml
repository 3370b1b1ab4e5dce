# promtool test rules alerts.test.yml
# Each alert fires, persists during the fault, and resolves. Series have one sample per minute by default.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: nodes run and elect nobody
    interval: 1m
    input_series:
      - series: 'akkaraft_node_role{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="1",akkaraft_role="leader"}'
        values: 1x10 0x120 1x10
    alert_rule_test:
      - { alertname: RaftHasNoLeader, eval_time: 10m, exp_alerts: [] }
      - alertname: RaftHasNoLeader
        eval_time: 13m
        exp_alerts: &HasNoLeader
          - exp_labels: { akkaraft_cluster: c, akkaraft_group: g }
            exp_annotations:
              summary: The group has no leader, or none of its nodes reports. Run akkaraft explain.
      - { alertname: RaftHasNoLeader, eval_time: 130m, exp_alerts: *HasNoLeader }
      - { alertname: RaftHasNoLeader, eval_time: 133m, exp_alerts: [] }

  - name: all nodes are dead for eight hours, from ten minutes after their first start
    interval: 1m
    input_series:
      - series: 'akkaraft_node_role{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="1",akkaraft_role="leader"}'
        values: 1x10 stale _x480 1x10
    alert_rule_test:
      - { alertname: RaftHasNoLeader, eval_time: 10m, exp_alerts: [] }
      - { alertname: RaftHasNoLeader, eval_time: 13m, exp_alerts: *HasNoLeader }
      - { alertname: RaftHasNoLeader, eval_time: 490m, exp_alerts: *HasNoLeader }
      - { alertname: RaftHasNoLeader, eval_time: 493m, exp_alerts: [] }

  - name: a retired group is forgotten after seven days
    interval: 1m
    input_series:
      - series: 'akkaraft:group_last_seen:timestamp{akkaraft_cluster="c",akkaraft_group="g"}'
        values: '-604200'   # ten minutes short of that
    alert_rule_test:
      - { alertname: RaftHasNoLeader, eval_time: 9m, exp_alerts: *HasNoLeader }
      - { alertname: RaftHasNoLeader, eval_time: 11m, exp_alerts: [] }

  - name: a follower is dead for three hours and comes back
    interval: 1m
    input_series:
      - series: 'akkaraft_node_role{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="1",akkaraft_role="leader"}'
        values: 1x200
      - series: 'akkaraft_peer_lag{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="1",akkaraft_peer="2"}'
        values: 0x200
      - series: 'akkaraft_node_role{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="2",akkaraft_role="leader"}'
        values: 0x10 stale _x180 0x10
    alert_rule_test:
      - { alertname: RaftNodeIsGone, eval_time: 14m, exp_alerts: [] }
      - alertname: RaftNodeIsGone
        eval_time: 17m
        exp_alerts: &NodeIsGone
          - exp_labels: { akkaraft_cluster: c, akkaraft_group: g, akkaraft_node: "2" }
            exp_annotations:
              summary: A member does not report. Restart it, or remove it from the group.
      - { alertname: RaftNodeIsGone, eval_time: 190m, exp_alerts: *NodeIsGone }
      - { alertname: RaftNodeIsGone, eval_time: 193m, exp_alerts: [] }

  - name: a dead member is remembered without a leader, until it is removed
    interval: 1m
    input_series:
      - series: 'akkaraft_node_role{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="1",akkaraft_role="leader"}'
        values: 1x30 0x120 1x40
      - series: 'akkaraft_peer_lag{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="1",akkaraft_peer="2"}'
        values: 0x30 stale _x120 0x10 stale
    alert_rule_test:
      - { alertname: RaftNodeIsGone, eval_time: 6m, exp_alerts: *NodeIsGone }
      - { alertname: RaftNodeIsGone, eval_time: 150m, exp_alerts: *NodeIsGone }
      - { alertname: RaftNodeIsGone, eval_time: 160m, exp_alerts: *NodeIsGone }
      - { alertname: RaftNodeIsGone, eval_time: 165m, exp_alerts: [] }

  - name: a new leader every three minutes, for an hour
    interval: 3m
    input_series:
      - series: 'akkaraft_leader_changes_total{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="1"}'
        values: 1x10 2+1x20 22x10
    alert_rule_test:
      - { alertname: RaftChangesLeadersOften, eval_time: 40m, exp_alerts: [] }
      - alertname: RaftChangesLeadersOften
        eval_time: 43m
        exp_alerts: &ChangesLeadersOften
          - exp_labels: { akkaraft_cluster: c, akkaraft_group: g }
            exp_annotations:
              summary: More than three new leaders in 15 minutes. Check disks, process pauses and the network.
      - { alertname: RaftChangesLeadersOften, eval_time: 90m, exp_alerts: *ChangesLeadersOften }
      - { alertname: RaftChangesLeadersOften, eval_time: 110m, exp_alerts: [] }

  - name: a rolling restart makes three new leaders, and resets each counter
    interval: 1m
    input_series:
      - series: 'akkaraft_leader_changes_total{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="1"}'
        values: 1x30 2 3 4x30
      - series: 'akkaraft_leader_changes_total{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="2"}'
        values: 5x30 6 1 2 3x30
    alert_rule_test:
      - { alertname: RaftChangesLeadersOften, eval_time: 34m, exp_alerts: [] }
      - { alertname: RaftChangesLeadersOften, eval_time: 36m, exp_alerts: [] }

  - name: a follower lags
    interval: 1m
    input_series:
      - series: 'akkaraft_peer_lag{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="1",akkaraft_peer="2"}'
        values: 0x10 20000x120 0x10
    alert_rule_test:
      - { alertname: RaftNodeLagsBehind, eval_time: 14m, exp_alerts: [] }
      - alertname: RaftNodeLagsBehind
        eval_time: 17m
        exp_alerts: &NodeLagsBehind
          - exp_labels: { akkaraft_cluster: c, akkaraft_group: g, akkaraft_peer: "2" }
            exp_annotations:
              summary: A follower lags more than 10,000 entries. Run akkaraft status.
      - { alertname: RaftNodeLagsBehind, eval_time: 130m, exp_alerts: *NodeLagsBehind }
      - { alertname: RaftNodeLagsBehind, eval_time: 133m, exp_alerts: [] }

  - name: a disk is full or hangs
    interval: 1m
    input_series:
      - series: 'akkaraft_storage_stalled_seconds{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="1"}'
        values: 0x10 20+60x120 0x10
    alert_rule_test:
      - { alertname: RaftStorageIsStalled, eval_time: 11m, exp_alerts: [] }
      - alertname: RaftStorageIsStalled
        eval_time: 12m
        exp_alerts: &StorageIsStalled
          - exp_labels: { akkaraft_cluster: c, akkaraft_group: g, akkaraft_node: "1" }
            exp_annotations:
              summary: A node's disk is full, fails or hangs. Run akkaraft explain.
      - { alertname: RaftStorageIsStalled, eval_time: 130m, exp_alerts: *StorageIsStalled }
      - { alertname: RaftStorageIsStalled, eval_time: 133m, exp_alerts: [] }

  - name: a disk is slow
    interval: 1m
    input_series:
      - series: 'akkaraft_journal_write_duration_seconds_bucket{
          akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="1",le="0.1"}'
        values: 0+100x10 1000x119 1100+100x20
      - series: 'akkaraft_journal_write_duration_seconds_bucket{
          akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="1",le="1"}'
        values: 0+100x150
      - series: 'akkaraft_journal_write_duration_seconds_bucket{
          akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="1",le="+Inf"}'
        values: 0+100x150
    alert_rule_test:
      - { alertname: RaftDiskIsSlow, eval_time: 10m, exp_alerts: [] }
      - alertname: RaftDiskIsSlow
        eval_time: 20m
        exp_alerts: &DiskIsSlow
          - exp_labels: { akkaraft_cluster: c, akkaraft_group: g, akkaraft_node: "1" }
            exp_annotations:
              summary: More than 1 % of a node's journal writes take over 100 ms. Check its disk.
      - { alertname: RaftDiskIsSlow, eval_time: 130m, exp_alerts: *DiskIsSlow }
      - { alertname: RaftDiskIsSlow, eval_time: 140m, exp_alerts: [] }

  - name: corrupt data is found at a start, and again later
    interval: 1m
    input_series:
      - series: 'akkaraft_storage_corruptions_total{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="1"}'
        values: 1x100 2x100
    alert_rule_test:
      - alertname: RaftFoundCorruptData
        eval_time: 1m
        exp_alerts: &FoundCorruptData
          - exp_labels: { akkaraft_cluster: c, akkaraft_group: g, akkaraft_node: "1" }
            exp_annotations:
              summary: A node has found corrupt data in the last hour. Check its disk.
      - { alertname: RaftFoundCorruptData, eval_time: 59m, exp_alerts: *FoundCorruptData }
      - { alertname: RaftFoundCorruptData, eval_time: 62m, exp_alerts: [] }
      - { alertname: RaftFoundCorruptData, eval_time: 102m, exp_alerts: *FoundCorruptData }
      - { alertname: RaftFoundCorruptData, eval_time: 163m, exp_alerts: [] }

  - name: a repair waits
    interval: 1m
    input_series:
      - series: 'akkaraft_node_repairing{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="1"}'
        values: 0x10 1x120 0x10
    alert_rule_test:
      - { alertname: RaftRepairTakesLong, eval_time: 24m, exp_alerts: [] }
      - alertname: RaftRepairTakesLong
        eval_time: 27m
        exp_alerts: &RepairTakesLong
          - exp_labels: { akkaraft_cluster: c, akkaraft_group: g, akkaraft_node: "1" }
            exp_annotations:
              summary: A node has been repairing itself for 15 minutes. Run akkaraft explain.
      - { alertname: RaftRepairTakesLong, eval_time: 130m, exp_alerts: *RepairTakesLong }
      - { alertname: RaftRepairTakesLong, eval_time: 133m, exp_alerts: [] }

  - name: replicas differ
    interval: 1m
    input_series:
      - series: 'akkaraft_state_diverged{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="1"}'
        values: 0x10 1x120 0x10
    alert_rule_test:
      - { alertname: RaftReplicasDiffer, eval_time: 10m, exp_alerts: [] }
      - alertname: RaftReplicasDiffer
        eval_time: 12m
        exp_alerts: &ReplicasDiffer
          - exp_labels: { akkaraft_cluster: c, akkaraft_group: g, akkaraft_node: "1" }
            exp_annotations:
              summary: Replicas have different states. Run akkaraft verify.
      - { alertname: RaftReplicasDiffer, eval_time: 130m, exp_alerts: *ReplicasDiffer }
      - { alertname: RaftReplicasDiffer, eval_time: 133m, exp_alerts: [] }

  - name: a handler hangs
    interval: 1m
    input_series:
      - series: 'akkaraft_machine_unhealthy{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="1"}'
        values: 0x10 1x120 0x10
    alert_rule_test:
      - { alertname: RaftStateMachineUnhealthy, eval_time: 14m, exp_alerts: [] }
      - alertname: RaftStateMachineUnhealthy
        eval_time: 17m
        exp_alerts: &MachineUnhealthy
          - exp_labels: { akkaraft_cluster: c, akkaraft_group: g, akkaraft_node: "1" }
            exp_annotations:
              summary: A node has a problem with its state machine. Run akkaraft explain.
      - { alertname: RaftStateMachineUnhealthy, eval_time: 130m, exp_alerts: *MachineUnhealthy }
      - { alertname: RaftStateMachineUnhealthy, eval_time: 136m, exp_alerts: [] }

  - name: a deployment has halted
    interval: 1m
    input_series:
      - series: 'akkaraft_holds{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="3",akkaraft_kind="build"}'
        values: 0x10 1x120 0x10
    alert_rule_test:
      - { alertname: RaftHoldsWork, eval_time: 10m, exp_alerts: [] }
      - alertname: RaftHoldsWork
        eval_time: 13m
        exp_alerts: &HoldsWork
          - exp_labels: { akkaraft_cluster: c, akkaraft_group: g, akkaraft_kind: build }
            exp_annotations:
              summary: A build, command types, a projection or the expiry of rows are held. Run akkaraft holds.
      - { alertname: RaftHoldsWork, eval_time: 130m, exp_alerts: *HoldsWork }
      - { alertname: RaftHoldsWork, eval_time: 133m, exp_alerts: [] }

  - name: one operation in ten fails
    interval: 1m
    input_series:
      - series: 'akkaraft_client_operation_duration_seconds_count{
          akkaraft_cluster="c",akkaraft_group="g",akkaraft_outcome="ok"}'
        values: 0+90x150
      - series: 'akkaraft_client_operation_duration_seconds_count{
          akkaraft_cluster="c",akkaraft_group="g",akkaraft_outcome="canceled"}'
        values: 0+50x150
      - series: 'akkaraft_client_operation_duration_seconds_count{
          akkaraft_cluster="c",akkaraft_group="g",akkaraft_outcome="refused"}'
        values: 0+50x150
      - series: 'akkaraft_client_operation_duration_seconds_count{
          akkaraft_cluster="c",akkaraft_group="g",akkaraft_outcome="unknown"}'
        values: 0x10 10+10x120 1210x20
    alert_rule_test:
      - { alertname: RaftOperationsFail, eval_time: 10m, exp_alerts: [] }
      - alertname: RaftOperationsFail
        eval_time: 20m
        exp_alerts: &OperationsFail
          - exp_labels: { akkaraft_cluster: c, akkaraft_group: g }
            exp_annotations:
              summary: More than 1 % of client operations fail. Check the clients' logs.
      - { alertname: RaftOperationsFail, eval_time: 130m, exp_alerts: *OperationsFail }
      - { alertname: RaftOperationsFail, eval_time: 140m, exp_alerts: [] }

  - name: a backup is missed, and then another leader takes one
    interval: 1m
    input_series:
      - series: 'akkaraft_backup_overdue_seconds{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="1"}'
        values: 0+60x200
      - series: 'akkaraft_backup_overdue_seconds{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="2"}'
        values: 90000+60x180 0x20
    alert_rule_test:
      - { alertname: RaftBackupIsOverdue, eval_time: 59m, exp_alerts: [] }
      - alertname: RaftBackupIsOverdue
        eval_time: 62m
        exp_alerts: &BackupIsOverdue
          - exp_labels: { akkaraft_cluster: c, akkaraft_group: g }
            exp_annotations:
              summary: A scheduled backup is more than an hour overdue. Check the leader's log.
      - { alertname: RaftBackupIsOverdue, eval_time: 180m, exp_alerts: *BackupIsOverdue }
      - { alertname: RaftBackupIsOverdue, eval_time: 183m, exp_alerts: [] }

  - name: the archive's storage fails for ten minutes, and the archive continues after a gap
    interval: 1m
    input_series:
      - series: 'akkaraft_archive_lag_seconds{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="1"}'
        values: 2x4 50+60x9 2x80
      - series: 'akkaraft_archive_lag_seconds{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="2"}'
        values: 1x95
      - series: 'akkaraft_archive_gaps_total{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="1"}'
        values: 0x14 1x80
    alert_rule_test:
      - { alertname: RaftArchiveLags, eval_time: 7m, exp_alerts: [] }
      - alertname: RaftArchiveLags
        eval_time: 9m
        exp_alerts:
          - exp_labels: { akkaraft_cluster: c, akkaraft_group: g }
            exp_annotations:
              summary: The log archive cannot restore the last minutes. Check the leader's log and the backup storage.
      - { alertname: RaftArchiveLags, eval_time: 16m, exp_alerts: [] }
      - { alertname: RaftArchiveHasGap, eval_time: 14m, exp_alerts: [] }
      - alertname: RaftArchiveHasGap
        eval_time: 16m
        exp_alerts:
          - exp_labels: { akkaraft_cluster: c, akkaraft_group: g }
            exp_annotations:
              summary: The log archive has a gap, which cannot be restored. Run akkaraft archive, and check the storage.
      - { alertname: RaftArchiveHasGap, eval_time: 80m, exp_alerts: [] }

  - name: a message fails and is retried, and later a timer is held
    interval: 1m
    input_series:
      - series: 'akkaraft_outbox_messages{akkaraft_cluster="c",akkaraft_group="g",akkaraft_state="pending"}'
        values: 5x30
      - series: 'akkaraft_outbox_messages{akkaraft_cluster="c",akkaraft_group="g",akkaraft_state="failed"}'
        values: 0x4 1x4 0x20
      - series: 'akkaraft_timers{akkaraft_cluster="c",akkaraft_group="g",akkaraft_state="held"}'
        values: 0x19 2x10
    alert_rule_test:
      - { alertname: RaftWaitsForOperator, eval_time: 4m, exp_alerts: [] }
      - alertname: RaftWaitsForOperator
        eval_time: 7m
        exp_alerts: &WaitsForOperator
          - exp_labels: { akkaraft_cluster: c, akkaraft_group: g }
            exp_annotations:
              summary: Outbox messages or timers are failed or held. Run akkaraft outbox and akkaraft timers.
      - { alertname: RaftWaitsForOperator, eval_time: 15m, exp_alerts: [] }
      - { alertname: RaftWaitsForOperator, eval_time: 25m, exp_alerts: *WaitsForOperator }

  - name: a certificate nears its end and is renewed, and later its CA has expired
    interval: 1m
    input_series:
      - series: 'akkaraft_certificate_time_left_seconds{akkaraft_certificate="own",akkaraft_subject="CN=n"}'
        values: 1209900-60x9 31536000-60x20
      - series: 'akkaraft_certificate_time_left_seconds{akkaraft_certificate="authority",akkaraft_subject="CN=n"}'
        values: 31536000-60x19 -60-60x10
    alert_rule_test:
      - { alertname: RaftCertificateExpires, eval_time: 4m, exp_alerts: [] }
      - alertname: RaftCertificateExpires
        eval_time: 7m
        exp_alerts:
          - exp_labels: { akkaraft_certificate: own, akkaraft_subject: CN=n }
            exp_annotations:
              summary: A TLS certificate or its CA expires within 14 days, or has expired. Renew it.
      - { alertname: RaftCertificateExpires, eval_time: 15m, exp_alerts: [] }
      - alertname: RaftCertificateExpires
        eval_time: 25m
        exp_alerts:
          - exp_labels: { akkaraft_certificate: authority, akkaraft_subject: CN=n }
            exp_annotations:
              summary: A TLS certificate or its CA expires within 14 days, or has expired. Renew it.

  - name: a group has no leader, and then only node 1 lacks it; a connection is replaced
    interval: 1m
    input_series:
      - series: 'akkaraft_node_trouble{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="1",akkaraft_cause="no_leader"}'
        values: 1x9 0x20
      - series: 'akkaraft_node_trouble{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="1",akkaraft_cause="node_cut_off"}'
        values: 0x9 1x4 0x15
      - series: 'akkaraft_node_role{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="2",akkaraft_role="leader"}'
        values: 0x4 1x25
      - series: 'akkaraft_connections_replaced_total{instance="1"}'
        values: 2x4 3x25
    alert_rule_test:
      - { alertname: RaftNodeIsCutOff, eval_time: 4m, exp_alerts: [] }
      - alertname: RaftNodeIsCutOff
        eval_time: 7m
        exp_alerts:
          - exp_labels: { akkaraft_cluster: c, akkaraft_group: g, akkaraft_node: "1" }
            exp_annotations:
              summary: A node does not hear its group's leader, so its callers fail. Run akkaraft explain.
      - alertname: RaftNodeIsCutOff
        eval_time: 10m
        exp_alerts:
          - exp_labels: { akkaraft_cluster: c, akkaraft_group: g, akkaraft_node: "1" }
            exp_annotations:
              summary: A node does not hear its group's leader, so its callers fail. Run akkaraft explain.
      - { alertname: RaftNodeIsCutOff, eval_time: 16m, exp_alerts: [] }
      - { alertname: RaftConnectionsDie, eval_time: 4m, exp_alerts: [] }
      - alertname: RaftConnectionsDie
        eval_time: 6m
        exp_alerts:
          - exp_labels: { instance: "1" }
            exp_annotations:
              summary: A connection to a node fell silent while a new one worked. Check firewalls and NAT.
      - { alertname: RaftConnectionsDie, eval_time: 25m, exp_alerts: [] }

  - name: a heap fills, a disk fills, and a clock is wrong
    interval: 1m
    input_series:
      - series: 'akkaraft_node_trouble{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="1",akkaraft_cause="heap_high"}'
        values: 0x4 1x4 0x10
      - series: 'akkaraft_node_trouble{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="1",akkaraft_cause="heap_full"}'
        values: 0x9 1x4 0x5
      - series: 'akkaraft_node_trouble{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="1",akkaraft_cause="disk_space_low"}'
        values: 0x4 1x15
      - series: 'akkaraft_node_trouble{akkaraft_cluster="c",akkaraft_group="g",akkaraft_node="1",akkaraft_cause="clock_skewed"}'
        values: 0 1 0x2 1x15
    alert_rule_test:
      - { alertname: RaftHeapIsHigh, eval_time: 4m, exp_alerts: [] }
      - alertname: RaftHeapIsHigh
        eval_time: 10m
        exp_alerts:
          - exp_labels: { akkaraft_cluster: c, akkaraft_group: g, akkaraft_node: "1" }
            exp_annotations:
              summary: A node is running out of memory. Raise its limit, delete rows, or keep the tables on disk.
      - { alertname: RaftHeapIsHigh, eval_time: 16m, exp_alerts: [] }
      - { alertname: RaftDiskSpaceIsLow, eval_time: 4m, exp_alerts: [] }
      - alertname: RaftDiskSpaceIsLow
        eval_time: 7m
        exp_alerts:
          - exp_labels: { akkaraft_cluster: c, akkaraft_group: g, akkaraft_node: "1", akkaraft_cause: disk_space_low }
            exp_annotations:
              summary: A node is running out of disk space. Free space, or enlarge the disk.
      - { alertname: RaftClockIsSkewed, eval_time: 1m, exp_alerts: [] }
      - alertname: RaftClockIsSkewed
        eval_time: 7m
        exp_alerts:
          - exp_labels: { akkaraft_cluster: c, akkaraft_group: g, akkaraft_node: "1", akkaraft_cause: clock_skewed }
            exp_annotations:
              summary: A node's clock differs from the majority's. Check the time service of its machine.
