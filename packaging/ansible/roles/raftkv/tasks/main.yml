---
- name: Gather the admin host's facts
  ansible.builtin.setup:
    gather_subset: ["!all"]

- name: Install the packages
  ansible.builtin.import_tasks: packages.yml

# In check mode, a task cannot be previewed if it depends on a change that was only reported.
- name: Set up the cluster
  when: not (ansible_check_mode and (raftkv_copied is changed or raftkv_deb is changed or raftkv_rpm is changed))
  module_defaults:
    raftkvctl:
      context: "{{ raftkv_cluster }}"
      confirm: "{{ raftkv_confirm }}"
  block:
    - name: Initialize the backup repository
      ansible.builtin.import_tasks: repository.yml
      when: raftkv_backup_repository | length > 0

    - name: Find or create the cluster
      ansible.builtin.import_tasks: cluster.yml

    - name: Configure the cluster
      ansible.builtin.import_tasks: configure.yml
      when: not (ansible_check_mode and (raftkv_context is changed or raftkv_created is changed))

    - name: Report the tasks that have failed
      ansible.builtin.fail:
        msg: "{{ failures | map(attribute='msg') | join('\n') }}"
      vars:
        failures: >-
          {{ ([raftkv_repository, raftkv_new_repository, raftkv_schedule, raftkv_members, raftkv_placement, raftkv_config]
              + raftkv_token_results.results | default([]))
             | select('failed') | list }}
      when: failures | length > 0
