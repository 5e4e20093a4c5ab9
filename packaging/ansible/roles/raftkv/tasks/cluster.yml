---
- name: Create or update the context, and log in
  raftkvctl:
    argv: [context, sync, "{{ raftkv_cluster }}", --keep-hosts]
    options:
      discover: "{{ raftkv_destinations }}"
    context: ""
  register: raftkv_context
  failed_when: raftkv_context is failed and raftkv_context.code != 'NO_MEMBER'

- name: Create no cluster beside a repository that cannot be opened, because its backups may need a recovery
  ansible.builtin.fail:
    msg: "{{ raftkv_repository.msg }}"
  when: raftkv_context.code | default('') == 'NO_MEMBER' and raftkv_repository is failed

- name: Create the cluster
  raftkvctl:
    argv: "{{ ['cluster', 'create'] + raftkv_hosts | reject('in', raftkv_spare_hosts) | map('regex_replace', '^', raftkv_ssh_prefix) | list }}"
    options:
      name: "{{ raftkv_cluster }}"
      access: "{{ raftkv_access }}"
      package: "{{ raftkv_agent_file }}"
      tls-name: "{{ raftkv_tls_names }}"
      set: "{{ raftkv_set_settings }}"
    context: ""
  when: raftkv_context.code | default('') == 'NO_MEMBER'
  register: raftkv_created
