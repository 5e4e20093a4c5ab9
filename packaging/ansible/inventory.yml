---
raftkv_admin:
  hosts:
    ops:
  vars:
    raftkv_cluster: prod
    raftkv_ctl_package: raftkvctl_2.0.0_all.deb
    raftkv_agent_package: raftkv-agent_2.0.0_amd64.deb
    raftkv_settings:
      cache.max_size: 50000
    raftkv_tokens:
      app: [--write, app/]
    raftkv_backup_repository: /mnt/backup/raftkv

raftkv_nodes:
  hosts:
    node1:
      raftkv_zone: a
    node2:
      raftkv_zone: b
    node3:
      raftkv_zone: c
    node4:
      raftkv_zone: c
      raftkv_spare: true
