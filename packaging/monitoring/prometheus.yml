# Scrapes the agents and the backup host's node_exporter. Change the targets and the cluster name.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

scrape_configs:
  - job_name: 'raftkv'
    static_configs:
      - targets:
          - 'node1:8080'
          - 'node2:8080'
          - 'node3:8080'
        labels:
          cluster: 'prod'         # required: the alerts expect one leader per cluster
    metrics_path: '/metrics'

  - job_name: 'node'              # backup metrics; requires --collector.textfile.directory
    static_configs:
      - targets:
          - 'backup1:9100'

alerting:
  alertmanagers:
    - static_configs:
        - targets:
            - 'alertmanager:9093'

rule_files:
  - 'raftkv_alerts.yml'           # the core alerts
  - 'raftkv_more_alerts.yml'
