---
- name: Set up a RaftKV cluster
  hosts: raftkv_admin
  gather_facts: false
  roles:
    - raftkv
