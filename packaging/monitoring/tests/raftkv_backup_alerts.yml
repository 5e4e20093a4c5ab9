# Checks that each alert fires during its fault, and not before or after. Run: promtool test rules raftkv_backup_alerts.yml
rule_files:
  - ../raftkv_more_alerts.yml
evaluation_interval: 1h

tests:
  # Continuous backup stopped for three hours.
  - name: BackupLagging
    interval: 1h
    input_series:
      - series: 'raftkv_backup_lag_seconds{instance="node1:8080",job="raftkv"}'
        values: '5 5 3600 7200 10800 5 5'
      - series: 'raftkv_backup_repositories_behind{instance="node1:8080",job="raftkv"}'
        values: '0 0 1 1 1 0 0'
      - series: 'raftkv_raft_is_leader{instance="node1:8080",job="raftkv"}'
        values: '1x6'
    promql_expr_test:
      - expr: count(ALERTS{alertname="BackupLagging",alertstate="firing"}) or vector(0)
        eval_time: 1h
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="BackupLagging",alertstate="firing"}) or vector(0)
        eval_time: 4h
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="BackupLagging",alertstate="firing"}) or vector(0)
        eval_time: 6h
        exp_samples: [{labels: '{}', value: 0}]
  # The second day's backup was missed.
  - name: BackupTooOld
    interval: 1h
    input_series:
      - series: 'raftkv_backup_last_verified_timestamp_seconds{cluster="prod",repo="nas",kind="full",instance="backup1:9100",job="node"}'
        values: '0x28 104400x9'
    promql_expr_test:
      - expr: count(ALERTS{alertname="BackupTooOld",alertstate="firing"}) or vector(0)
        eval_time: 25h
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="BackupTooOld",alertstate="firing"}) or vector(0)
        eval_time: 28h
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="BackupTooOld",alertstate="firing"}) or vector(0)
        eval_time: 31h
        exp_samples: [{labels: '{}', value: 0}]
  - name: DrillTooOld
    interval: 1h
    input_series:
      - series: 'raftkv_backup_last_drill_timestamp_seconds{cluster="prod",repo="nas",kind="full",instance="backup1:9100",job="node"}'
        values: '60x863 3110400x9'
    promql_expr_test:
      - expr: count(ALERTS{alertname="DrillTooOld",alertstate="firing"}) or vector(0)
        eval_time: 800h
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="DrillTooOld",alertstate="firing"}) or vector(0)
        eval_time: 850h
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="DrillTooOld",alertstate="firing"}) or vector(0)
        eval_time: 870h
        exp_samples: [{labels: '{}', value: 0}]
  # The second drill found a corrupt backup.
  - name: DrillFailed
    interval: 1h
    input_series:
      - series: 'raftkv_backup_last_exit_code{cluster="prod",repo="nas",kind="drill",instance="backup1:9100",job="node"}'
        values: '0x9 11x9 0x9'
      - series: 'raftkv_backup_last_exit_code{cluster="prod",repo="nas",kind="full",instance="backup1:9100",job="node"}'
        values: '1x29'
    promql_expr_test:
      - expr: count(ALERTS{alertname="DrillFailed",alertstate="firing"}) or vector(0)
        eval_time: 9h
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="DrillFailed",alertstate="firing"}) or vector(0)
        eval_time: 15h
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="DrillFailed",alertstate="firing"}) or vector(0)
        eval_time: 25h
        exp_samples: [{labels: '{}', value: 0}]
