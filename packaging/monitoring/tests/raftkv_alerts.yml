# Checks that each alert fires during its fault, and not before or after. Run: promtool test rules raftkv_alerts.yml
rule_files:
  - ../raftkv_alerts.yml
evaluation_interval: 1m

tests:
  # There is no leader from 5m to 10m.
  - name: RaftNoLeader
    interval: 1m
    input_series:
      - series: 'raftkv_raft_is_leader{cluster="prod",job="raftkv",instance="node1"}'
        values: '1x4 0x4 1x9'
      - series: 'raftkv_raft_is_leader{cluster="prod",job="raftkv",instance="node2"}'
        values: '0x19'
      - series: 'raftkv_raft_has_leader{cluster="prod",job="raftkv",instance="node1"}'
        values: '1x4 0x4 1x9'
      - series: 'raftkv_raft_has_leader{cluster="prod",job="raftkv",instance="node2"}'
        values: '1x4 0x4 1x9'
      - series: 'up{cluster="prod",job="raftkv",instance="node1"}'
        values: '1x19'
      - series: 'up{cluster="prod",job="raftkv",instance="node2"}'
        values: '1x19'
      - series: 'raftkv_raft_is_leader{cluster="other",job="raftkv",instance="node9"}'
        values: '1x19'
    promql_expr_test:
      - expr: count(ALERTS{alertname="RaftNoLeader",alertstate="firing"}) or vector(0)
        eval_time: 4m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="RaftNoLeader",alertstate="firing"}) or vector(0)
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="RaftNoLeader",alertstate="firing"}) or vector(0)
        eval_time: 15m
        exp_samples: [{labels: '{}', value: 0}]
  # Only the leader's scrape fails. The followers still report a leader.
  - name: RaftNoLeader
    interval: 1m
    input_series:
      - series: 'raftkv_raft_is_leader{cluster="prod",job="raftkv",instance="node1"}'
        values: '1x4 _x14'
      - series: 'raftkv_raft_is_leader{cluster="prod",job="raftkv",instance="node2"}'
        values: '0x19'
      - series: 'raftkv_raft_has_leader{cluster="prod",job="raftkv",instance="node2"}'
        values: '1x19'
      - series: 'up{cluster="prod",job="raftkv",instance="node1"}'
        values: '1x4 0x14'
      - series: 'up{cluster="prod",job="raftkv",instance="node2"}'
        values: '1x19'
    promql_expr_test:
      - expr: count(ALERTS{alertname="RaftNoLeader",alertstate="firing"}) or vector(0)
        eval_time: 4m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="RaftNoLeader",alertstate="firing"}) or vector(0)
        eval_time: 15m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="RaftNoLeader",alertstate="firing"}) or vector(0)
        eval_time: 19m
        exp_samples: [{labels: '{}', value: 0}]
  # No node responds.
  - name: RaftNoLeader
    interval: 1m
    input_series:
      - series: 'raftkv_raft_is_leader{cluster="prod",job="raftkv",instance="node1"}'
        values: '1x4 _x10 1x4'
      - series: 'up{cluster="prod",job="raftkv",instance="node1"}'
        values: '1x4 0x9 1x4'
    promql_expr_test:
      - expr: count(ALERTS{alertname="RaftNoLeader",alertstate="firing"}) or vector(0)
        eval_time: 4m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="RaftNoLeader",alertstate="firing"}) or vector(0)
        eval_time: 14m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="RaftNoLeader",alertstate="firing"}) or vector(0)
        eval_time: 19m
        exp_samples: [{labels: '{}', value: 0}]
  # On node1, 10% of requests fail from 10m to 20m. On node2, 1% fail throughout.
  - name: HighErrorRate
    interval: 1m
    input_series:
      - series: 'kvstore_http_requests_total{cluster="prod",job="raftkv",instance="node1",status="2xx",route="/keys"}'
        values: '0+90x39'
      - series: 'kvstore_http_requests_total{cluster="prod",job="raftkv",instance="node1",status="5xx",route="/keys"}'
        values: '0+0x9 0+10x9 100+0x19'
      - series: 'kvstore_http_requests_total{cluster="prod",job="raftkv",instance="node2",status="2xx",route="/keys"}'
        values: '0+99x39'
      - series: 'kvstore_http_requests_total{cluster="prod",job="raftkv",instance="node2",status="5xx",route="/keys"}'
        values: '0+1x39'
    promql_expr_test:
      - expr: count(ALERTS{alertname="HighErrorRate",alertstate="firing"}) or vector(0)
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="HighErrorRate",alertstate="firing"}) or vector(0)
        eval_time: 19m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="HighErrorRate",alertstate="firing"}) or vector(0)
        eval_time: 35m
        exp_samples: [{labels: '{}', value: 0}]
  - name: DiskSpaceCritical
    interval: 1m
    input_series:
      - series: 'raftkv_wal_size_bytes{cluster="prod",job="raftkv",instance="node1"}'
        values: '1e9x9 1.1e10x9 1e9x9'
    promql_expr_test:
      - expr: count(ALERTS{alertname="DiskSpaceCritical",alertstate="firing"}) or vector(0)
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="DiskSpaceCritical",alertstate="firing"}) or vector(0)
        eval_time: 19m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="DiskSpaceCritical",alertstate="firing"}) or vector(0)
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 0}]
  - name: ServiceDown
    interval: 1m
    input_series:
      - series: 'up{cluster="prod",job="raftkv",instance="node1"}'
        values: '1x9 0x9 1x9'
      - series: 'up{cluster="prod",job="raftkv",instance="node2"}'
        values: '1x29'
    promql_expr_test:
      - expr: count(ALERTS{alertname="ServiceDown",alertstate="firing"}) or vector(0)
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="ServiceDown",alertstate="firing"}) or vector(0)
        eval_time: 15m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="ServiceDown",alertstate="firing"}) or vector(0)
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 0}]
  # After hours of low latency, 2% of writes temporarily take more than 100 ms.
  - name: HighWriteLatency
    interval: 1m
    input_series:
      - series: 'kvstore_storage_operation_duration_seconds_bucket{cluster="prod",job="raftkv",instance="node1",operation="put",le="0.1"}'
        values: '0+100x59 6000+98x19 7960+100x19'
      - series: 'kvstore_storage_operation_duration_seconds_bucket{cluster="prod",job="raftkv",instance="node1",operation="put",le="1"}'
        values: '0+100x99'
      - series: 'kvstore_storage_operation_duration_seconds_bucket{cluster="prod",job="raftkv",instance="node1",operation="put",le="+Inf"}'
        values: '0+100x99'
    promql_expr_test:
      - expr: count(ALERTS{alertname="HighWriteLatency",alertstate="firing"}) or vector(0)
        eval_time: 59m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="HighWriteLatency",alertstate="firing"}) or vector(0)
        eval_time: 79m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="HighWriteLatency",alertstate="firing"}) or vector(0)
        eval_time: 95m
        exp_samples: [{labels: '{}', value: 0}]
  # Patroni and Vault send almost only conditional writes.
  - name: HighWriteLatency with conditional writes
    interval: 1m
    input_series:
      - series: 'kvstore_storage_operation_duration_seconds_bucket{cluster="prod",job="raftkv",instance="node1",operation="cas",le="0.1"}'
        values: '0+98x19'
      - series: 'kvstore_storage_operation_duration_seconds_bucket{cluster="prod",job="raftkv",instance="node1",operation="cas",le="1"}'
        values: '0+100x19'
      - series: 'kvstore_storage_operation_duration_seconds_bucket{cluster="prod",job="raftkv",instance="node1",operation="cas",le="+Inf"}'
        values: '0+100x19'
    promql_expr_test:
      - expr: count(ALERTS{alertname="HighWriteLatency",alertstate="firing"}) or vector(0)
        eval_time: 19m
        exp_samples: [{labels: '{}', value: 1}]
  # The cache hit rate rises from 10% to 90%.
  - name: LowCacheHitRate
    interval: 1m
    input_series:
      - series: 'kvstore_storage_operations_total{cluster="prod",job="raftkv",instance="node1",operation="get",status="cache_hit"}'
        values: '0+10x29 300+90x29'
      - series: 'kvstore_storage_operations_total{cluster="prod",job="raftkv",instance="node1",operation="get",status="cache_miss"}'
        values: '0+90x29 2700+10x29'
    promql_expr_test:
      - expr: count(ALERTS{alertname="LowCacheHitRate",alertstate="firing"}) or vector(0)
        eval_time: 5m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="LowCacheHitRate",alertstate="firing"}) or vector(0)
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="LowCacheHitRate",alertstate="firing"}) or vector(0)
        eval_time: 50m
        exp_samples: [{labels: '{}', value: 0}]
  - name: HighWALSegmentCount
    interval: 1m
    input_series:
      - series: 'raftkv_wal_segments_total{cluster="prod",job="raftkv",instance="node1"}'
        values: '20x9 120x19 20x9'
    promql_expr_test:
      - expr: count(ALERTS{alertname="HighWALSegmentCount",alertstate="firing"}) or vector(0)
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="HighWALSegmentCount",alertstate="firing"}) or vector(0)
        eval_time: 28m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="HighWALSegmentCount",alertstate="firing"}) or vector(0)
        eval_time: 35m
        exp_samples: [{labels: '{}', value: 0}]
  - name: RaftLogGrowing
    interval: 1m
    input_series:
      - series: 'raftkv_raft_log_entries_total{cluster="prod",job="raftkv",instance="node1"}'
        values: '9000x9 60000x39 9000x9'
    promql_expr_test:
      - expr: count(ALERTS{alertname="RaftLogGrowing",alertstate="firing"}) or vector(0)
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="RaftLogGrowing",alertstate="firing"}) or vector(0)
        eval_time: 45m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="RaftLogGrowing",alertstate="firing"}) or vector(0)
        eval_time: 55m
        exp_samples: [{labels: '{}', value: 0}]
