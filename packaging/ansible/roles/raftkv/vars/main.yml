---
raftkv_package_directory: /var/cache/raftkv-ansible
raftkv_ctl_file: "{{ raftkv_package_directory }}/{{ raftkv_ctl_package | basename }}"
raftkv_agent_file: "{{ raftkv_package_directory }}/{{ raftkv_agent_package | basename }}"
raftkv_admin_agent_file: "{{ raftkv_package_directory }}/{{ raftkv_admin_agent_package | basename }}"
raftkv_admin_agent_directory: /opt/raftkv-ansible

raftkv_ssh_prefix: "{{ raftkv_ssh_user ~ '@' if raftkv_ssh_user else '' }}"
raftkv_destinations: "{{ raftkv_hosts | map('regex_replace', '^', raftkv_ssh_prefix) | list }}"

# The host variables. An INI inventory has only text, so "raftkv_spare=false" must be converted.
raftkv_spare_hosts: >-
  {%- set spares = [] -%}
  {%- for host in raftkv_hosts if hostvars[host].raftkv_spare | default(false) | bool -%}
  {%-   set _ = spares.append(host) -%}
  {%- endfor -%}
  {{ spares }}
raftkv_host_zones: >-
  {{ raftkv_hosts | map('extract', hostvars) | selectattr('raftkv_zone', 'defined') | list
     | items2dict(key_name='inventory_hostname', value_name='raftkv_zone') }}
raftkv_host_ids: >-
  {{ raftkv_hosts | map('extract', hostvars) | selectattr('raftkv_node_id', 'defined') | list
     | items2dict(key_name='inventory_hostname', value_name='raftkv_node_id') }}

raftkv_set_settings: "{{ raftkv_settings | dict2items | rejectattr('value', 'none') | items2dict }}"
raftkv_unset_settings: "{{ raftkv_settings | dict2items | selectattr('value', 'none') | map(attribute='key') | list }}"
