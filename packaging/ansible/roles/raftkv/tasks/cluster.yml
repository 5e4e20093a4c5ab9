---
- name: List the contexts
  raftkvctl:
    argv: [context, list]
    context: ""
    query: true
  register: raftkv_contexts

# A context proves that the cluster has existed. If its hosts are empty now, they need a recovery instead of a new cluster.
- name: Find or create a cluster that has no context yet
  when: raftkv_cluster not in raftkv_contexts.result.contexts | map(attribute='name')
  block:
    - name: Adopt a cluster that is running on the first host
      raftkvctl:
        argv: [context, sync, "{{ raftkv_cluster }}", --host, "{{ raftkv_ssh_prefix ~ raftkv_hosts | first }}"]
        context: ""
      register: raftkv_adopted
      failed_when: raftkv_adopted is failed and raftkv_adopted.code | default('') not in ['REFUSED', 'UNREACHABLE']

    # This command refuses a host that has data or a running agent.
    - name: Create the cluster
      raftkvctl:
        argv: >-
          {{ ['cluster', 'create', '--name', raftkv_cluster, '--access', raftkv_access, '--package', raftkv_agent_file]
             + raftkv_tls_names | map('regex_replace', '^', '--tls-name=') | list
             + raftkv_hosts | reject('in', raftkv_spare_hosts) | map('regex_replace', '^', raftkv_ssh_prefix) | list }}
        context: ""
      when: raftkv_adopted.rc != 0
      register: raftkv_created

- name: Check the context
  when: not (ansible_check_mode and (raftkv_adopted is changed or raftkv_created is changed))
  block:
    - name: List the unfinished operations
      raftkvctl:
        argv: [op, list, --unfinished]
        query: true
      register: raftkv_unfinished

    - name: Leave an unfinished operation to an administrator
      ansible.builtin.fail:
        msg: >-
          The operation {{ raftkv_unfinished.result.operations[0].id }} is running or was interrupted. On {{ inventory_hostname }}, run:
          raftkvctl --context {{ raftkv_cluster }} op show {{ raftkv_unfinished.result.operations[0].id }}
      when: raftkv_unfinished.result.operations | length > 0

    - name: Check the admin token
      raftkvctl:
        argv: [whoami]
        query: true
      register: raftkv_identity
      failed_when: raftkv_identity.rc | default(-1) not in [0, raftkv_exit_access_denied]

    - name: Require the access mode that the inventory specifies
      ansible.builtin.fail:
        msg: "{{ raftkv_cluster }} is not {{ raftkv_access }}. Change raftkv_access, or run: raftkvctl runbook show access"
      when: (raftkv_identity.result.kind | default('') == 'none') != (raftkv_access == 'unsecured')

    - name: Read the context
      raftkvctl:
        argv: [context, show]
        query: true
      when: raftkv_identity.rc == raftkv_exit_access_denied
      register: raftkv_context

    - name: Log in, because the admin token is missing or has expired
      ansible.builtin.command:
        argv: [raftkvctl, login, --context, "{{ raftkv_cluster }}", --host, "{{ raftkv_context.result.nodes[0].id }}"]
      when: raftkv_identity.rc == raftkv_exit_access_denied
      changed_when: true
