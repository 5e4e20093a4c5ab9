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
    - name: Create or adopt the cluster
      ansible.builtin.import_tasks: cluster.yml

    - name: Configure the cluster
      when: not (ansible_check_mode and (raftkv_adopted is changed or raftkv_created is changed or raftkv_identity.rc != 0))
      block:
        - name: Configure the members
          ansible.builtin.import_tasks: members.yml

        - name: Create the tokens
          ansible.builtin.import_tasks: tokens.yml
          when: raftkv_tokens | length > 0

        - name: Back up continuously
          ansible.builtin.import_tasks: backup.yml
          when: raftkv_backup_repository | length > 0
