groups:
  - name: raftkv_critical
    interval: 30s
    rules:
      # Fires if no node in a cluster is the leader or reports one, so a failed scrape of the leader alone does not trigger it.
      - alert: RaftNoLeader
        expr: |
          max by (cluster, job) (raftkv_raft_is_leader) == 0
            unless on (cluster, job) max by (cluster, job) (raftkv_raft_has_leader) == 1
          or
          count by (cluster, job) (up{job="raftkv"})
            unless on (cluster, job) count by (cluster, job) (raftkv_raft_is_leader)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No Raft leader in {{ $labels.cluster }}"
          description: "{{ $labels.cluster }} has had no leader for more than 1 minute. Writes are blocked."
          runbook: "RaftNoLeader"

      - alert: HighErrorRate
        expr: |
          sum by (cluster, job, instance) (rate(kvstore_http_requests_total{status=~"5.."}[5m]))
            / sum by (cluster, job, instance) (rate(kvstore_http_requests_total[5m])) > 0.05
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "High 5xx error rate ({{ $value | humanizePercentage }})"
          description: "More than 5% of the requests to {{ $labels.instance }} fail."
          runbook: "HighErrorRate"

      - alert: DiskSpaceCritical
        expr: raftkv_wal_size_bytes > 10737418240  # 10 GiB
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Write-ahead log is very large ({{ $value | humanize1024 }}B)"
          description: "The write-ahead log of {{ $labels.instance }} exceeds 10 GiB. Trigger a snapshot."
          runbook: "DiskSpaceCritical"

      - alert: ServiceDown
        expr: up{job="raftkv"} == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "RaftKV instance down"
          description: "{{ $labels.instance }} does not respond."
          runbook: "ServiceDown"

  - name: raftkv_warning
    interval: 1m
    rules:
      - alert: HighWriteLatency
        expr: |
          histogram_quantile(0.99, sum by (cluster, job, instance, le) (
            rate(kvstore_storage_operation_duration_seconds_bucket{operation=~"put|cas"}[5m])
          )) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "High write latency ({{ $value | humanizeDuration }})"
          description: "P99 write latency on {{ $labels.instance }} is above 100 ms."
          runbook: "HighWriteLatency"

      - alert: LowCacheHitRate
        expr: |
          sum by (cluster, job, instance) (rate(kvstore_storage_operations_total{operation="get",status="cache_hit"}[5m]))
            / sum by (cluster, job, instance) (rate(kvstore_storage_operations_total{operation="get"}[5m])) < 0.2
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Low cache hit rate ({{ $value | humanizePercentage }})"
          description: "Fewer than 20% of the reads on {{ $labels.instance }} are served from the cache."
          runbook: "LowCacheHitRate"

      - alert: HighWALSegmentCount
        expr: raftkv_wal_segments_total > 100
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Many segments in the write-ahead log ({{ $value }})"
          description: "The write-ahead log of {{ $labels.instance }} has more than 100 segments. Check compaction."
          runbook: "HighWALSegmentCount"

      - alert: RaftLogGrowing
        expr: raftkv_raft_log_entries_total > 50000
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "Raft log is growing ({{ $value }} entries)"
          description: "More than 50,000 entries on {{ $labels.instance }} are not covered by a snapshot. Check snapshots."
          runbook: "RaftLogGrowing"
