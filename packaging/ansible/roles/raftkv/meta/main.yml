---
galaxy_info:
  author: RaftKV
  namespace: raftkv
  description: Sets up a RaftKV cluster with raftkvctl.
  license: Apache-2.0
  min_ansible_version: "2.14"
allow_duplicates: true
