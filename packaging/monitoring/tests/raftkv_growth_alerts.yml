# Tests the alerts that span days, in hourly steps. Run: promtool test rules raftkv_growth_alerts.yml
rule_files:
  - ../raftkv_more_alerts.yml
evaluation_interval: 1h

tests:
  # 24 GB a day, so 14 days are left after 164 hours. After 200 hours the disk is enlarged.
  - name: DataDiskFillsIn14Days
    interval: 1h
    input_series:
      - series: 'raftkv_data_dir_free_bytes{cluster="prod",job="raftkv",instance="node1"}'
        values: '5e11-1e9x199 8e11-1e9x20'
    promql_expr_test:
      - expr: count(ALERTS{alertname="DataDiskFillsIn14Days",alertstate="firing"}) or vector(0)
        eval_time: 160h
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="DataDiskFillsIn14Days",alertstate="firing"}) or vector(0)
        eval_time: 170h
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="DataDiskFillsIn14Days",alertstate="firing"}) or vector(0)
        eval_time: 201h
        exp_samples: [{labels: '{}', value: 0}]
  # node1 gets one large file. node2 is new, and is filled with data on its first two days.
  - name: no growth
    interval: 1h
    input_series:
      - series: 'raftkv_data_dir_free_bytes{cluster="prod",job="raftkv",instance="node1"}'
        values: '5e11-1e6x149 5e10-1e6x50'
      - series: 'raftkv_data_dir_free_bytes{cluster="prod",job="raftkv",instance="node2"}'
        values: '5e11-1e10x35 15e10x164'
    promql_expr_test:
      - expr: count(count_over_time(ALERTS{alertname="DataDiskFillsIn14Days"}[200h])) or vector(0)
        eval_time: 200h
        exp_samples: [{labels: '{}', value: 0}]
