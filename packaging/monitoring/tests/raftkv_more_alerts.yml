# Checks that each alert fires during its fault, and not before or after. Run: promtool test rules raftkv_more_alerts.yml
rule_files:
  - ../raftkv_more_alerts.yml
evaluation_interval: 1m

tests:
  - name: RaftSplitBrain
    interval: 1m
    input_series:
      - series: 'raftkv_raft_is_leader{cluster="prod",job="raftkv",instance="node1"}'
        values: '1x29'
      - series: 'raftkv_raft_is_leader{cluster="prod",job="raftkv",instance="node2"}'
        values: '0x9 1x9 0x9'
    promql_expr_test:
      - expr: count(ALERTS{alertname="RaftSplitBrain",alertstate="firing"}) or vector(0)
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="RaftSplitBrain",alertstate="firing"}) or vector(0)
        eval_time: 15m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="RaftSplitBrain",alertstate="firing"}) or vector(0)
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 0}]
  - name: RaftReplicaDivergence
    interval: 1m
    input_series:
      - series: 'raftkv_replica_divergence{cluster="prod",job="raftkv",instance="node1"}'
        values: '0x9 1x9 0x9'
      - series: 'raftkv_replica_divergence{cluster="prod",job="raftkv",instance="node2"}'
        values: '0x29'
    promql_expr_test:
      - expr: count(ALERTS{alertname="RaftReplicaDivergence",alertstate="firing"}) or vector(0)
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="RaftReplicaDivergence",alertstate="firing"}) or vector(0)
        eval_time: 15m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="RaftReplicaDivergence",alertstate="firing"}) or vector(0)
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 0}]
  # node1 reads corrupt data. node2 restarts after a power failure.
  - name: WalErrors
    interval: 1m
    input_series:
      - series: 'raftkv_wal_errors_total{cluster="prod",job="raftkv",instance="node1",op="read",kind="corrupt"}'
        values: '0x9 1x89'
      - series: 'raftkv_wal_errors_total{cluster="prod",job="raftkv",instance="node2",op="read",kind="torn_tail"}'
        values: '0x9 1x89'
    promql_expr_test:
      - expr: count(ALERTS{alertname="WalErrors",alertstate="firing"}) or vector(0)
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="WalErrors",alertstate="firing"}) or vector(0)
        eval_time: 12m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="WalErrors",alertstate="firing"}) or vector(0)
        eval_time: 80m
        exp_samples: [{labels: '{}', value: 0}]
  # The node exits on a disk failure at minute 10, and restarts at minute 12.
  - name: WalErrors
    interval: 1m
    input_series:
      - series: 'raftkv_disk_failure_timestamp_seconds{cluster="prod",job="raftkv",instance="node1"}'
        values: '0x9 _x1 600x88'
    promql_expr_test:
      - expr: count(ALERTS{alertname="WalErrors",alertstate="firing"}) or vector(0)
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="WalErrors",alertstate="firing"}) or vector(0)
        eval_time: 14m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="WalErrors",alertstate="firing"}) or vector(0)
        eval_time: 80m
        exp_samples: [{labels: '{}', value: 0}]
  # The corruption is found at minute 10, and the node is rebuilt at minute 20.
  - name: SnapshotDamaged
    interval: 1m
    input_series:
      - series: 'raftkv_scrub_errors_total{cluster="prod",job="raftkv",instance="node1"}'
        values: '0x9 1x9 0x19'
    promql_expr_test:
      - expr: count(ALERTS{alertname="SnapshotDamaged",alertstate="firing"}) or vector(0)
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="SnapshotDamaged",alertstate="firing"}) or vector(0)
        eval_time: 12m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="SnapshotDamaged",alertstate="firing"}) or vector(0)
        eval_time: 30m
        exp_samples: [{labels: '{}', value: 0}]
  # Usage grows by 1 GiB per minute until disk space is freed.
  - name: DataDiskFillsIn4Hours
    interval: 1m
    input_series:
      - series: 'raftkv_data_dir_free_bytes{cluster="prod",job="raftkv",instance="node1"}'
        values: '3e11x29 1e11-1e9x59 3e11x89'
      - series: 'raftkv_data_dir_size_bytes{cluster="prod",job="raftkv",instance="node1"}'
        values: '4e11x179'
    promql_expr_test:
      - expr: count(ALERTS{alertname="DataDiskFillsIn4Hours",alertstate="firing"}) or vector(0)
        eval_time: 29m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="DataDiskFillsIn4Hours",alertstate="firing"}) or vector(0)
        eval_time: 85m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="DataDiskFillsIn4Hours",alertstate="firing"}) or vector(0)
        eval_time: 179m
        exp_samples: [{labels: '{}', value: 0}]
  - name: SnapshotFailing
    interval: 1m
    input_series:
      - series: 'raftkv_snapshots_total{cluster="prod",job="raftkv",instance="node1",result="failure",trigger="auto"}'
        values: '0x9 1x89'
      # A second node has failed in the same way, and succeeded since.
      - series: 'raftkv_snapshots_total{cluster="prod",job="raftkv",instance="node2",result="failure",trigger="auto"}'
        values: '0x9 1x89'
      - series: 'raftkv_snapshot_last_failure_timestamp_seconds{cluster="prod",job="raftkv",instance="node2"}'
        values: '0x9 600x89'
      - series: 'raftkv_snapshot_last_success_timestamp_seconds{cluster="prod",job="raftkv",instance="node2"}'
        values: '0x9 660x89'
    promql_expr_test:
      - expr: count(ALERTS{alertname="SnapshotFailing",alertstate="firing"}) or vector(0)
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="SnapshotFailing",alertstate="firing"}) or vector(0)
        eval_time: 20m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="SnapshotFailing",alertstate="firing"}) or vector(0)
        eval_time: 85m
        exp_samples: [{labels: '{}', value: 0}]
  - name: DiskStalled
    interval: 1m
    input_series:
      - series: 'raftkv_disk_stall_seconds{cluster="prod",job="raftkv",instance="node1"}'
        values: '0 5 65 0'
    promql_expr_test:
      - expr: count(ALERTS{alertname="DiskStalled",alertstate="firing"}) or vector(0)
        eval_time: 1m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="DiskStalled",alertstate="firing"}) or vector(0)
        eval_time: 2m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="DiskStalled",alertstate="firing"}) or vector(0)
        eval_time: 3m
        exp_samples: [{labels: '{}', value: 0}]
  - name: WalFsyncSlow
    interval: 1m
    input_series:
      - series: 'raftkv_wal_fsync_duration_seconds_bucket{cluster="prod",job="raftkv",instance="node1",le="0.1"}'
        values: '0+100x19 2000+90x29 4700+100x29'
      - series: 'raftkv_wal_fsync_duration_seconds_bucket{cluster="prod",job="raftkv",instance="node1",le="1"}'
        values: '0+100x79'
      - series: 'raftkv_wal_fsync_duration_seconds_bucket{cluster="prod",job="raftkv",instance="node1",le="+Inf"}'
        values: '0+100x79'
    promql_expr_test:
      - expr: count(ALERTS{alertname="WalFsyncSlow",alertstate="firing"}) or vector(0)
        eval_time: 19m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="WalFsyncSlow",alertstate="firing"}) or vector(0)
        eval_time: 45m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="WalFsyncSlow",alertstate="firing"}) or vector(0)
        eval_time: 75m
        exp_samples: [{labels: '{}', value: 0}]
  # One of three voters is down. The other cluster has a single node, so it never tolerates a failure.
  - name: RaftQuorumAtRisk
    interval: 1m
    input_series:
      - series: 'raftkv_raft_failure_tolerance{cluster="prod",job="raftkv",instance="node1"}'
        values: '1x9 0x9 1x9'
      - series: 'raftkv_raft_is_leader{cluster="prod",job="raftkv",instance="node1"}'
        values: '1x29'
      - series: 'raftkv_raft_voters{cluster="prod",job="raftkv",instance="node1"}'
        values: '3x29'
      - series: 'raftkv_raft_failure_tolerance{cluster="one",job="raftkv",instance="node9"}'
        values: '0x29'
      - series: 'raftkv_raft_is_leader{cluster="one",job="raftkv",instance="node9"}'
        values: '1x29'
      - series: 'raftkv_raft_voters{cluster="one",job="raftkv",instance="node9"}'
        values: '1x29'
    promql_expr_test:
      - expr: count(ALERTS{alertname="RaftQuorumAtRisk",alertstate="firing"}) or vector(0)
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="RaftQuorumAtRisk",alertstate="firing"}) or vector(0)
        eval_time: 18m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="RaftQuorumAtRisk",alertstate="firing"}) or vector(0)
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 0}]
  - name: RaftMembersDown
    interval: 1m
    input_series:
      - series: 'raftkv_raft_peers{cluster="prod",job="raftkv",instance="node1"}'
        values: '3x49'
      - series: 'up{cluster="prod",job="raftkv",instance="node1"}'
        values: '1x49'
      - series: 'up{cluster="prod",job="raftkv",instance="node2"}'
        values: '1x49'
      - series: 'up{cluster="prod",job="raftkv",instance="node3"}'
        values: '1x9 0x19 1x19'
    promql_expr_test:
      - expr: count(ALERTS{alertname="RaftMembersDown",alertstate="firing"}) or vector(0)
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="RaftMembersDown",alertstate="firing"}) or vector(0)
        eval_time: 28m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="RaftMembersDown",alertstate="firing"}) or vector(0)
        eval_time: 45m
        exp_samples: [{labels: '{}', value: 0}]
  - name: VotersNotSpread
    interval: 1m
    input_series:
      - series: 'raftkv_raft_voters_not_spread{cluster="prod",job="raftkv",instance="node1"}'
        values: '1x19 0x29'
      - series: 'raftkv_raft_voters_not_spread{cluster="prod",job="raftkv",instance="node2"}'
        values: '0x19 1x19 0x9'
    promql_expr_test:
      - expr: count(ALERTS{alertname="VotersNotSpread",alertstate="firing"}) or vector(0)
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="VotersNotSpread",alertstate="firing"}) or vector(0)
        eval_time: 35m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="VotersNotSpread",alertstate="firing"}) or vector(0)
        eval_time: 45m
        exp_samples: [{labels: '{}', value: 0}]
  - name: FrequentLeaderChanges
    interval: 1m
    input_series:
      - series: 'raftkv_raft_leader_changes_total{cluster="prod",job="raftkv",instance="node1"}'
        values: '1x9 2+1x7 9x39'
    promql_expr_test:
      - expr: count(ALERTS{alertname="FrequentLeaderChanges",alertstate="firing"}) or vector(0)
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="FrequentLeaderChanges",alertstate="firing"}) or vector(0)
        eval_time: 18m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="FrequentLeaderChanges",alertstate="firing"}) or vector(0)
        eval_time: 45m
        exp_samples: [{labels: '{}', value: 0}]
  - name: FollowerLag
    interval: 1m
    input_series:
      - series: 'raftkv_raft_follower_lag_entries{cluster="prod",job="raftkv",instance="node1",peer="node3"}'
        values: '5x9 20000x19 5x9'
    promql_expr_test:
      - expr: count(ALERTS{alertname="FollowerLag",alertstate="firing"}) or vector(0)
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="FollowerLag",alertstate="firing"}) or vector(0)
        eval_time: 28m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="FollowerLag",alertstate="firing"}) or vector(0)
        eval_time: 35m
        exp_samples: [{labels: '{}', value: 0}]
  - name: ProposalsFailing
    interval: 1m
    input_series:
      - series: 'raftkv_raft_proposals_failed_total{cluster="prod",job="raftkv",instance="node1",reason="timeout"}'
        values: '0+0x9 0+60x29 1800+0x29'
      - series: 'raftkv_raft_proposals_failed_total{cluster="prod",job="raftkv",instance="node2",reason="not_leader"}'
        values: '0+6000x68'
    promql_expr_test:
      - expr: count(ALERTS{alertname="ProposalsFailing",alertstate="firing"}) or vector(0)
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="ProposalsFailing",alertstate="firing"}) or vector(0)
        eval_time: 35m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="ProposalsFailing",alertstate="firing"}) or vector(0)
        eval_time: 60m
        exp_samples: [{labels: '{}', value: 0}]
  - name: InstanceRestarting
    interval: 1m
    input_series:
      - series: 'process_start_time_seconds{cluster="prod",job="raftkv",instance="node1"}'
        values: '100x9 200x2 300x2 400x59'
    promql_expr_test:
      - expr: count(ALERTS{alertname="InstanceRestarting",alertstate="firing"}) or vector(0)
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="InstanceRestarting",alertstate="firing"}) or vector(0)
        eval_time: 18m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="InstanceRestarting",alertstate="firing"}) or vector(0)
        eval_time: 60m
        exp_samples: [{labels: '{}', value: 0}]
  # The certificate expires in 14 days and one hour, and is replaced.
  - name: CertificateExpiresSoon
    interval: 1m
    input_series:
      - series: 'raftkv_tls_certificate_not_after_timestamp_seconds{cluster="prod",job="raftkv",instance="node1",file="server.pem"}'
        values: '1213200x119 9999999x19'
    promql_expr_test:
      - expr: count(ALERTS{alertname="CertificateExpiresSoon",alertstate="firing"}) or vector(0)
        eval_time: 30m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="CertificateExpiresSoon",alertstate="firing"}) or vector(0)
        eval_time: 90m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="CertificateExpiresSoon",alertstate="firing"}) or vector(0)
        eval_time: 130m
        exp_samples: [{labels: '{}', value: 0}]
  # A 24-hour certificate has five hours left and is not renewed. The alert fires in the last four.
  - name: CertificateExpiresSoon
    interval: 1m
    input_series:
      - series: 'raftkv_tls_certificate_not_after_timestamp_seconds{cluster="prod",job="raftkv",instance="node1",file="server.pem"}'
        values: '18000x99'
      - series: 'raftkv_tls_certificate_not_before_timestamp_seconds{cluster="prod",job="raftkv",instance="node1",file="server.pem"}'
        values: '-68400x99'
    promql_expr_test:
      - expr: count(ALERTS{alertname="CertificateExpiresSoon",alertstate="firing"}) or vector(0)
        eval_time: 55m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="CertificateExpiresSoon",alertstate="firing"}) or vector(0)
        eval_time: 90m
        exp_samples: [{labels: '{}', value: 1}]
  # The token expires in 14 days and one hour, and is rotated. No client uses a token on node2.
  - name: TokenExpiresSoon
    interval: 1m
    input_series:
      - series: 'raftkv_token_expiry_timestamp_seconds{cluster="prod",job="raftkv",instance="node1"}'
        values: '1213200x119 9999999x19'
      - series: 'raftkv_token_expiry_timestamp_seconds{cluster="prod",job="raftkv",instance="node2"}'
        values: '0x139'
    promql_expr_test:
      - expr: count(ALERTS{alertname="TokenExpiresSoon",alertstate="firing"}) or vector(0)
        eval_time: 30m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="TokenExpiresSoon",alertstate="firing"}) or vector(0)
        eval_time: 90m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="TokenExpiresSoon",alertstate="firing"}) or vector(0)
        eval_time: 130m
        exp_samples: [{labels: '{}', value: 0}]
  - name: AuthFailures
    interval: 1m
    input_series:
      - series: 'kvstore_auth_failures_total{cluster="prod",job="raftkv",instance="node1",reason="expired"}'
        values: '0+0x9 0+600x29 18000+0x29'
    promql_expr_test:
      - expr: count(ALERTS{alertname="AuthFailures",alertstate="firing"}) or vector(0)
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="AuthFailures",alertstate="firing"}) or vector(0)
        eval_time: 35m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="AuthFailures",alertstate="firing"}) or vector(0)
        eval_time: 60m
        exp_samples: [{labels: '{}', value: 0}]
  - name: TextfileStale
    interval: 1m
    input_series:
      - series: 'node_textfile_scrape_error{instance="backup1:9100",job="node"}'
        values: '0x9 1x19 0x9'
    promql_expr_test:
      - expr: count(ALERTS{alertname="TextfileStale",alertstate="firing"}) or vector(0)
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="TextfileStale",alertstate="firing"}) or vector(0)
        eval_time: 28m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="TextfileStale",alertstate="firing"}) or vector(0)
        eval_time: 35m
        exp_samples: [{labels: '{}', value: 0}]
  # The backup host is down from 10m to 30m, as is a host without backup metrics.
  - name: TextfileStale
    interval: 1m
    input_series:
      - series: 'up{instance="backup1:9100",job="node"}'
        values: '1x9 0x19 1x9'
      - series: 'raftkv_backup_last_verified_timestamp_seconds{cluster="prod",repo="nas",kind="full",instance="backup1:9100",job="node"}'
        values: '0x9 _x20 0x9'
      - series: 'raftkv_backup_last_verified_timestamp_seconds{cluster="prod",repo="nas",kind="incremental",instance="backup1:9100",job="node"}'
        values: '0x9 _x20 0x9'
      - series: 'up{instance="web1:9100",job="node"}'
        values: '1x9 0x19 1x9'
    promql_expr_test:
      - expr: count(ALERTS{alertname="TextfileStale",alertstate="firing"}) or vector(0)
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="TextfileStale",alertstate="firing"}) or vector(0)
        eval_time: 28m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="TextfileStale",alertstate="firing"}) or vector(0)
        eval_time: 35m
        exp_samples: [{labels: '{}', value: 0}]
