# Prometheus alert rules for AkkaRaft; docs/monitoring.md explains them. List this file under rule_files, and scrape
# every node. After a change: promtool test rules alerts.test.yml
groups:
  - name: akkaraft
    rules:
      # A dead node has no series, so these two rules record the expected ones. Each reads its own last result.

      # When a node of the group was last seen. It survives a 6-hour Prometheus outage. A retired group expires after
      # 7 days.
      - record: akkaraft:group_last_seen:timestamp
        expr: >
          max by (akkaraft_cluster, akkaraft_group) (timestamp(akkaraft_node_role))
          or last_over_time(akkaraft:group_last_seen:timestamp[6h]) > time() - 7 * 86400

      # The leader's peers and the nodes that report. Only a leader shows that a member was removed.
      - record: akkaraft:member:info
        expr: >
          group by (akkaraft_cluster, akkaraft_group, akkaraft_node) (
            label_replace(akkaraft_peer_lag, "akkaraft_node", "$1", "akkaraft_peer", "(.*)")
            or akkaraft_node_role
            or (akkaraft:member:info
              and on (akkaraft_cluster, akkaraft_group) akkaraft:group_last_seen:timestamp
              unless on (akkaraft_cluster, akkaraft_group) akkaraft_node_role{akkaraft_role="leader"} == 1))

      - alert: RaftHasNoLeader
        expr: >
          akkaraft:group_last_seen:timestamp
          unless on (akkaraft_cluster, akkaraft_group) akkaraft_node_role{akkaraft_role="leader"} == 1
        for: 30s
        annotations:
          summary: The group has no leader, or none of its nodes reports. Run akkaraft explain.

      - alert: RaftNodeIsGone
        expr: akkaraft:member:info unless on (akkaraft_cluster, akkaraft_group, akkaraft_node) akkaraft_node_role
        for: 5m
        annotations:
          summary: A member does not report. Restart it, or remove it from the group.

      # Not increase(): it extrapolates, and counts the leader that a restarted node finds as a change.
      - alert: RaftChangesLeadersOften
        expr: >
          max by (akkaraft_cluster, akkaraft_group)
          (akkaraft_leader_changes_total - min_over_time(akkaraft_leader_changes_total[15m])) > 3
        annotations:
          summary: More than three new leaders in 15 minutes. Check disks, process pauses and the network.

      # A node that reaches no peer cannot know that the others have a leader, but Prometheus does.
      - alert: RaftNodeIsCutOff
        expr: >
          max without (akkaraft_cause) (akkaraft_node_trouble{akkaraft_cause=~"node_cut_off|no_leader"}) == 1
          and on (akkaraft_cluster, akkaraft_group) akkaraft_node_role{akkaraft_role="leader"} == 1
        for: 30s
        annotations:
          summary: A node does not hear its group's leader, so its callers fail. Run akkaraft explain.

      - alert: RaftConnectionsDie
        expr: akkaraft_connections_replaced_total - min_over_time(akkaraft_connections_replaced_total[15m]) > 0
        annotations:
          summary: A connection to a node fell silent while a new one worked. Check firewalls and NAT.

      - alert: RaftClockIsSkewed
        expr: akkaraft_node_trouble{akkaraft_cause="clock_skewed"} == 1
        for: 1m
        annotations:
          summary: A node's clock differs from the majority's. Check the time service of its machine.

      - alert: RaftHeapIsHigh
        expr: max without (akkaraft_cause) (akkaraft_node_trouble{akkaraft_cause=~"heap_high|heap_full"}) == 1
        for: 1m
        annotations:
          summary: A node is running out of memory. Raise its limit, delete rows, or keep the tables on disk.

      - alert: RaftDiskSpaceIsLow
        expr: akkaraft_node_trouble{akkaraft_cause="disk_space_low"} == 1
        for: 1m
        annotations:
          summary: A node is running out of disk space. Free space, or enlarge the disk.

      - alert: RaftNodeLagsBehind
        expr: max by (akkaraft_cluster, akkaraft_group, akkaraft_peer) (akkaraft_peer_lag) > 10000
        for: 5m
        annotations:
          summary: A follower lags more than 10,000 entries. Run akkaraft status.

      - alert: RaftStorageIsStalled
        expr: akkaraft_storage_stalled_seconds > 30
        annotations:
          summary: A node's disk is full, fails or hangs. Run akkaraft explain.

      - alert: RaftDiskIsSlow
        expr: >
          histogram_quantile(0.99, sum by (akkaraft_cluster, akkaraft_group, akkaraft_node, le)
          (rate(akkaraft_journal_write_duration_seconds_bucket[5m]))) > 0.1
        for: 5m
        annotations:
          summary: More than 1 % of a node's journal writes take over 100 ms. Check its disk.

      # Also fires for corruption found at startup, when the counter has no earlier value.
      - alert: RaftFoundCorruptData
        expr: >
          akkaraft_storage_corruptions_total > 0
          unless akkaraft_storage_corruptions_total == akkaraft_storage_corruptions_total offset 1h
        annotations:
          summary: A node has found corrupt data in the last hour. Check its disk.

      - alert: RaftRepairTakesLong
        expr: akkaraft_node_repairing == 1
        for: 15m
        annotations:
          summary: A node has been repairing itself for 15 minutes. Run akkaraft explain.

      - alert: RaftReplicasDiffer
        expr: akkaraft_state_diverged == 1
        annotations:
          summary: Replicas have different states. Run akkaraft verify.

      - alert: RaftStateMachineUnhealthy
        expr: max_over_time(akkaraft_machine_unhealthy[2m]) == 1
        for: 5m
        annotations:
          summary: A node has a problem with its state machine. Run akkaraft explain.

      - alert: RaftOperationsFail
        expr: >
          sum by (akkaraft_cluster, akkaraft_group)
          (rate(akkaraft_client_operation_duration_seconds_count{akkaraft_outcome!~"ok|refused|canceled"}[5m]))
          / sum by (akkaraft_cluster, akkaraft_group)
          (rate(akkaraft_client_operation_duration_seconds_count[5m])) > 0.01
        for: 5m
        annotations:
          summary: More than 1 % of client operations fail. Check the clients' logs.

      - alert: RaftWaitsForOperator
        expr: >
          max by (akkaraft_cluster, akkaraft_group) (akkaraft_outbox_messages{akkaraft_state=~"failed|held"}) > 0
          or max by (akkaraft_cluster, akkaraft_group) (akkaraft_timers{akkaraft_state="held"}) > 0
        for: 1m
        annotations:
          summary: Outbox messages or timers are failed or held. Run akkaraft outbox and akkaraft timers.

      # The alert above covers timers and outbox messages, and a wait after a restore ends by itself.
      - alert: RaftHoldsWork
        expr: >
          max by (akkaraft_cluster, akkaraft_group, akkaraft_kind)
          (akkaraft_holds{akkaraft_kind!~"timers|outbox|wait"}) > 0
        for: 1m
        annotations:
          summary: A build, command types, a projection or the expiry of rows are held. Run akkaraft holds.

      # min(): only the leader at the scheduled time knows about the backup.
      - alert: RaftBackupIsOverdue
        expr: min by (akkaraft_cluster, akkaraft_group) (akkaraft_backup_overdue_seconds) > 3600
        annotations:
          summary: A scheduled backup is more than an hour overdue. Check the leader's log.

      # max(): only the leader has a lag.
      - alert: RaftArchiveLags
        expr: max by (akkaraft_cluster, akkaraft_group) (akkaraft_archive_lag_seconds) > 60
        for: 2m
        annotations:
          summary: The log archive cannot restore the last minutes. Check the leader's log and the backup storage.

      - alert: RaftArchiveHasGap
        expr: sum by (akkaraft_cluster, akkaraft_group) (increase(akkaraft_archive_gaps_total[1h])) > 0
        annotations:
          summary: The log archive has a gap, which cannot be restored. Run akkaraft archive, and check the storage.

      # Lower the threshold if your certificates are renewed automatically later than this.
      - alert: RaftCertificateExpires
        expr: akkaraft_certificate_time_left_seconds < 14 * 86400
        annotations:
          summary: A TLS certificate or its CA expires within 14 days, or has expired. Renew it.
