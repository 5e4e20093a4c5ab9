---
- name: Follow the membership changes of other administrators
  raftkvctl:
    argv: [context, sync, --keep-hosts]

- name: List the members
  raftkvctl:
    argv: [cluster, nodes]
    query: true
  register: raftkv_members

- name: Report the members that are not in the inventory, which the role never removes
  ansible.builtin.debug:
    msg: "{{ item.id }} is a member, but is not in the inventory. To remove it, run: raftkvctl remove {{ item.id }}"
  loop: "{{ raftkv_members.result.nodes | reject('in', raftkv_member_of.values() | list) | list }}"
  loop_control:
    label: "{{ item.id }}"

# A spare that has been promoted stays a voter, because only the cluster knows whether the voter that it replaced works again.
- name: Set the zones and spares
  raftkvctl:
    argv: "{{ ['cluster', 'placement'] + options }}"
  vars:
    options: >-
      {%- set options = [] -%}
      {%- for host, member in raftkv_member_of.items() -%}
      {%-   if hostvars[host].raftkv_zone is defined -%}
      {%-     set _ = options.append('--zone=' ~ member.id ~ '=' ~ hostvars[host].raftkv_zone) -%}
      {%-   endif -%}
      {%-   if host in raftkv_spare_hosts and member.suffrage == 'Nonvoter' -%}
      {%-     set _ = options.append('--spare=' ~ member.id) -%}
      {%-   endif -%}
      {%- endfor -%}
      {{ options }}
  when: options | length > 0

# New nodes copy a member's configuration, so they need no restart if the settings come first.
- name: Apply the settings with one rolling restart
  raftkvctl:
    argv: >-
      {%- set argv = ['config', 'apply'] -%}
      {%- for key, value in raftkv_settings.items() -%}
      {%-   set text = value if value is string else value | to_json -%}
      {%-   set _ = argv.append('--unset=' ~ key if value is none else '--set=' ~ key ~ '=' ~ text) -%}
      {%- endfor -%}
      {{ argv }}
  when: raftkv_settings | length > 0

- name: Refuse to add a node again that an administrator has removed
  ansible.builtin.fail:
    msg: "{{ node_id }} was removed from the cluster. Delete {{ item }} from the inventory, or add it with: raftkvctl join"
  vars:
    node_id: "{{ hostvars[item].raftkv_node_id | default(item.split('.')[0]) }}"
  loop: "{{ raftkv_hosts | reject('in', raftkv_member_of) | list }}"
  when: node_id in raftkv_members.result.removed | default([], true) | map(attribute='id')

- name: Add the new nodes
  raftkvctl:
    argv: >-
      {{ ['join', hostvars[item].raftkv_node_id | default(item.split('.')[0]), item, '--install', '--require-empty',
          '--package', raftkv_agent_file, '--ssh', raftkv_ssh_prefix ~ item]
         + (['--zone', hostvars[item].raftkv_zone] if hostvars[item].raftkv_zone is defined else [])
         + (['--spare'] if item in raftkv_spare_hosts else []) }}
  loop: "{{ raftkv_hosts | reject('in', raftkv_member_of) | list }}"
