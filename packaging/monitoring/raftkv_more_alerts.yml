groups:
  - name: raftkv_data
    interval: 30s
    rules:
      - alert: RaftSplitBrain
        expr: count by (cluster, job) (raftkv_raft_is_leader == 1) > 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} leaders in {{ $labels.cluster }}"
          description: "Several nodes claim leadership: two clusters share one name."
          runbook: "RaftSplitBrain"

      - alert: RaftReplicaDivergence
        expr: max by (cluster, job, instance) (raftkv_replica_divergence) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The data of {{ $labels.instance }} differs"
          description: "{{ $labels.instance }} has diverged from other members at the same log index."
          runbook: "RaftReplicaDivergence"

      # A node exits on a disk failure and reports it after restarting. A torn tail is normal after a power failure.
      - alert: WalErrors
        expr: |
          sum by (cluster, job, instance) (increase(raftkv_wal_errors_total{kind!="torn_tail"}[1h])) > 0
          or
          time() - (max by (cluster, job, instance) (raftkv_disk_failure_timestamp_seconds) > 0) < 3600
        labels:
          severity: critical
        annotations:
          summary: "Disk errors on {{ $labels.instance }}"
          description: "{{ $labels.instance }} could not read or write its data within the last hour."
          runbook: "WalErrors"

      - alert: SnapshotDamaged
        expr: raftkv_scrub_errors_total > 0
        labels:
          severity: critical
        annotations:
          summary: "The disk of {{ $labels.instance }} has lost data"
          description: "Its newest snapshot is corrupt. Other members, if there are any, still have the data."
          runbook: "SnapshotDamaged"

      - alert: DataDiskFillsIn4Hours
        expr: |
          predict_linear(raftkv_data_dir_free_bytes[1h], 4 * 3600) < 0
            and raftkv_data_dir_free_bytes < 0.4 * raftkv_data_dir_size_bytes
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: "The disk of {{ $labels.instance }} will be full within 4 hours"
          description: "Based on growth over the last hour. Writes are rejected before that, once storage.reserve is reached."
          runbook: "DataDiskFillsIn4Hours"

      # The median daily growth ignores a single large file and nightly temporary files.
      - alert: DataDiskFillsIn14Days
        expr: |
          raftkv_data_dir_free_bytes
            < 14 * quantile_over_time(0.5, (raftkv_data_dir_free_bytes offset 1d - raftkv_data_dir_free_bytes)[7d:1h])
            and raftkv_data_dir_free_bytes offset 4d
        for: 3h
        labels:
          severity: warning
        annotations:
          summary: "The disk of {{ $labels.instance }} will be full within 14 days"
          description: "Based on growth over the last week. Writes are rejected before that, once storage.reserve is reached."
          runbook: "DataDiskFillsIn14Days"

      - alert: SnapshotFailing
        expr: |
          sum by (cluster, job, instance) (increase(raftkv_snapshots_total{result="failure"}[1h])) > 0
            unless on (cluster, job, instance)
              raftkv_snapshot_last_success_timestamp_seconds > raftkv_snapshot_last_failure_timestamp_seconds
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Snapshots fail on {{ $labels.instance }}"
          description: "Without snapshots the write-ahead log grows, and starts take longer."
          runbook: "SnapshotFailing"

      - alert: DiskStalled
        expr: raftkv_disk_stall_seconds > 30
        labels:
          severity: critical
        annotations:
          summary: "Stalled disk on {{ $labels.instance }}"
          description: "A write has not returned for 30 seconds. The node does not count towards the quorum."
          runbook: "DiskStalled"

      - alert: WalFsyncSlow
        expr: |
          histogram_quantile(0.99, sum by (cluster, job, instance, le) (
            rate(raftkv_wal_fsync_duration_seconds_bucket[5m])
          )) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Slow disk on {{ $labels.instance }} ({{ $value | humanizeDuration }})"
          description: "P99 WAL fsync latency is above 100 ms, which delays client writes."
          runbook: "WalFsyncSlow"

  - name: raftkv_cluster
    interval: 30s
    rules:
      - alert: RaftQuorumAtRisk
        expr: raftkv_raft_failure_tolerance == 0 and raftkv_raft_is_leader == 1 and raftkv_raft_voters > 2
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.cluster }} tolerates no more failures"
          description: "If one more voter fails, the cluster loses quorum."
          runbook: "RaftQuorumAtRisk"

      - alert: RaftMembersDown
        expr: |
          max by (cluster, job) (raftkv_raft_peers) > on (cluster, job) count by (cluster, job) (up{job="raftkv"} == 1)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Members of {{ $labels.cluster }} are missing"
          description: "The cluster has {{ $value }} members, but Prometheus is scraping fewer. Check its targets."
          runbook: "RaftMembersDown"

      - alert: VotersNotSpread
        expr: max by (cluster, job) (raftkv_raft_voters_not_spread) == 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "One zone of {{ $labels.cluster }} has too many voters"
          description: "The loss of that zone would stop the cluster. A spare could restore the spread, but has not."
          runbook: "VotersNotSpread"

      - alert: FrequentLeaderChanges
        expr: max by (cluster, job) (increase(raftkv_raft_leader_changes_total[15m])) > 3
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The leader of {{ $labels.cluster }} changes often"
          description: "More than 3 changes within 15 minutes. Writes pause each time."
          runbook: "FrequentLeaderChanges"

      - alert: FollowerLag
        expr: raftkv_raft_follower_lag_entries > 10000
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.peer }} is {{ $value }} entries behind"
          description: "The member cannot help commit writes until it has caught up."
          runbook: "FollowerLag"

      # A follower counts each write that it forwards to the leader as rejected with "not_leader".
      - alert: ProposalsFailing
        expr: |
          sum by (cluster, job, instance) (rate(raftkv_raft_proposals_failed_total{reason!="not_leader"}[5m])) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Writes fail on {{ $labels.instance }}"
          description: "{{ $value | humanize }} writes per second time out or are rejected."
          runbook: "ProposalsFailing"

      - alert: InstanceRestarting
        expr: changes(process_start_time_seconds{job="raftkv"}[30m]) > 2
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is restarting repeatedly"
          description: "{{ $value }} starts within 30 minutes. The last lines of its log show why it exited."
          runbook: "InstanceRestarting"

  - name: raftkv_access
    interval: 1m
    rules:
      - alert: CertificateExpiresSoon
        expr: |
          0 < raftkv_tls_certificate_not_after_timestamp_seconds
            and raftkv_tls_certificate_not_after_timestamp_seconds - time() < 14 * 86400
            unless raftkv_tls_certificate_not_after_timestamp_seconds - time()
              >= (raftkv_tls_certificate_not_after_timestamp_seconds - raftkv_tls_certificate_not_before_timestamp_seconds) / 6
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "A certificate in use on {{ $labels.instance }} expires soon"
          description: "A certificate in the chain of {{ $labels.file }} expires within 14 days and is in the last sixth of its validity. New connections that depend on it will then fail."
          runbook: "CertificateExpiresSoon"

      - alert: TokenExpiresSoon
        expr: min by (cluster, job) (raftkv_token_expiry_timestamp_seconds > 0) - time() < 14 * 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "A token of {{ $labels.cluster }} expires soon"
          description: "A token that is in use expires within 14 days. After that, requests that use it are rejected."
          runbook: "TokenExpiresSoon"

      - alert: AuthFailures
        expr: sum by (cluster, job, instance, reason) (rate(kvstore_auth_failures_total[5m])) > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Many requests to {{ $labels.instance }} fail authentication or authorization"
          description: "{{ $value | humanize }} requests per second are rejected: {{ $labels.reason }}."
          runbook: "AuthFailures"

  # raftkvctl writes these metrics for node_exporter. The thresholds assume daily backups and monthly drills.
  - name: raftkv_backup
    interval: 1m
    rules:
      - alert: BackupLagging
        expr: raftkv_backup_lag_seconds and raftkv_backup_repositories_behind > 0 and raftkv_raft_is_leader == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Continuous backup is {{ $value | humanizeDuration }} behind"
          description: "The leader {{ $labels.instance }} has changes that are not backed up. Losing all nodes would lose them."
          runbook: "BackupLagging"

      - alert: BackupTooOld
        expr: time() - max by (cluster, repo) (raftkv_backup_last_verified_timestamp_seconds) > 26 * 3600
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "The newest backup of {{ $labels.cluster }} is {{ $value | humanizeDuration }} old"
          description: "{{ $labels.repo }} has received no verified backup for more than 26 hours."
          runbook: "BackupTooOld"

      - alert: DrillTooOld
        expr: time() - max by (cluster, repo) (raftkv_backup_last_drill_timestamp_seconds > 0) > 35 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "No backup of {{ $labels.cluster }} has passed a drill for {{ $value | humanizeDuration }}"
          description: "Run a drill to verify that a restore from {{ $labels.repo }} works."
          runbook: "DrillTooOld"

      - alert: DrillFailed
        expr: max by (cluster, repo) (raftkv_backup_last_exit_code{kind="drill"}) > 0
        labels:
          severity: warning
        annotations:
          summary: "The last test restore of {{ $labels.cluster }} failed"
          description: "A backup in {{ $labels.repo }} may be corrupt: the drill failed with exit code {{ $value }}."
          runbook: "DrillFailed"

      # The alert also fires if a host that reported backup metrics is down.
      - alert: TextfileStale
        expr: |
          node_textfile_scrape_error{job="node"} == 1
          or
          up{job="node"} == 0
            and on (job, instance) last_over_time(raftkv_backup_last_verified_timestamp_seconds[1w])
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The age of backups on {{ $labels.instance }} is not known"
          description: "node_exporter is unreachable or cannot read a file in its textfile directory."
          runbook: "TextfileStale"
