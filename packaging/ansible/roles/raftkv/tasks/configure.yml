---
# These tasks continue after a failure, so that a member that is down blocks only what needs it. The run fails at the end.
- name: Back up continuously
  become: true
  environment:
    HOME: "{{ ansible_facts.user_dir }}" # Root uses the administrator's context.
  raftkvctl:
    argv: "{{ ['backup', 'schedule', 'install', '--repo', raftkv_backup_name, '--continuous'] + raftkv_backup_options }}"
  when:
    - raftkv_backup_repository | length > 0
    - raftkv_repository is not failed and raftkv_new_repository is not failed
    - not (ansible_check_mode and (raftkv_repository is changed or raftkv_repository_directory is changed))
  register: raftkv_schedule
  ignore_errors: true

- name: Add the new hosts, and set the zones
  raftkvctl:
    argv: "{{ ['cluster', 'apply'] + raftkv_destinations }}"
    options:
      zone: "{{ raftkv_host_zones }}"
      spare: "{{ raftkv_spare_hosts }}"
      id: "{{ raftkv_host_ids }}"
      access: "{{ raftkv_access }}"
      package: "{{ raftkv_agent_file }}"
      accept-lower-tolerance: "{{ raftkv_accept_lower_tolerance | bool }}"
  register: raftkv_members
  ignore_errors: true

# Any other failure means that the inventory does not fit the cluster, or that an operation is unfinished.
- name: Apply the rest of the inventory
  when: raftkv_members is succeeded or raftkv_members.code == 'PARTIAL'
  block:
    - name: Set the waiting period of the spares
      raftkvctl:
        argv: [cluster, placement, "--swap-after={{ raftkv_swap_after }}"]
      when: raftkv_swap_after | string | length > 0
      register: raftkv_placement
      ignore_errors: true

    - name: Create the directory for the secrets
      ansible.builtin.file:
        path: "{{ raftkv_token_directory }}"
        state: directory
        mode: "0700"
      when: raftkv_tokens | length > 0

    # raftkvctl writes each secret to its file, so no secret passes through Ansible.
    - name: Create or update the tokens
      raftkvctl:
        argv: "{{ ['token', 'create', item.key, '--update'] + item.value }}"
        options:
          out: "{{ '' if '--certificate' in item.value else raftkv_token_directory ~ '/' ~ item.key ~ '.token' }}"
      loop: "{{ raftkv_tokens | dict2items }}"
      loop_control:
        label: "{{ item.key }}"
      register: raftkv_token_results
      ignore_errors: true

    - name: Apply the settings with one rolling restart
      raftkvctl:
        argv: [config, apply, --accept-incomplete] # A member that is down is checked by a later run.
        options:
          set: "{{ raftkv_set_settings }}"
          unset: "{{ raftkv_unset_settings }}"
      when: raftkv_settings | length > 0
      register: raftkv_config
      ignore_errors: true

    - name: Protect the context
      raftkvctl:
        argv: [context, set, "{{ raftkv_cluster }}", --protect]
      when: raftkv_protect | bool
