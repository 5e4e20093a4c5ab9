---
raftkv_package_directory: /var/cache/raftkv-ansible
raftkv_ctl_file: "{{ raftkv_package_directory }}/{{ raftkv_ctl_package | basename }}"
raftkv_agent_file: "{{ raftkv_package_directory }}/{{ raftkv_agent_package | basename }}"
raftkv_ssh_prefix: "{{ raftkv_ssh_user ~ '@' if raftkv_ssh_user else '' }}"
raftkv_spare_hosts: >-
  {{ raftkv_hosts | map('extract', hostvars) | selectattr('raftkv_spare', 'defined') | selectattr('raftkv_spare')
     | map(attribute='inventory_hostname') | list }}

raftkv_exit_access_denied: 5

# The current members, by the inventory name of their hosts. A member matches by its Raft address or its ID.
raftkv_member_of: >-
  {%- set members = {} -%}
  {%- for host in raftkv_hosts -%}
  {%-   for node in raftkv_members.result.nodes
          if node.address.rsplit(':', 1)[0] == host or node.id == hostvars[host].raftkv_node_id | default(host.split('.')[0]) -%}
  {%-     set _ = members.update({host: node}) -%}
  {%-   endfor -%}
  {%- endfor -%}
  {{ members }}
