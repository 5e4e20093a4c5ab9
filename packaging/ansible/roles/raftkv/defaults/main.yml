---
# The cluster's name, which is the name of its context on the admin host.
raftkv_cluster: prod

# The nodes' host names or IP addresses. The admin host, the nodes and the clients must all reach them.
# Each node can have the host variables raftkv_zone, raftkv_spare and raftkv_node_id. The ID applies when the node joins an existing cluster.
raftkv_hosts: "{{ groups['raftkv_nodes'] }}"

# The .deb or .rpm files on the Ansible controller. The agent's package is installed only on new nodes.
raftkv_ctl_package: "{{ undef('Set raftkv_ctl_package to the path of the raftkvctl package.') }}"
raftkv_agent_package: "{{ undef('Set raftkv_agent_package to the path of the raftkv-agent package.') }}"
# The agent that drills and "kv undo" run on the admin host. Set it if that host has another architecture or package format.
raftkv_admin_agent_package: "{{ raftkv_agent_package }}"

# The user that the admin host logs in as on the nodes. By default, the admin host's SSH configuration decides.
raftkv_ssh_user: ""

# Either secured or unsecured. The role never converts an existing cluster, because that would lock out its clients.
raftkv_access: secured

# Additional host names for a new cluster's certificates, such as a load balancer's.
raftkv_tls_names: []

# The agents' settings, such as "cache.max_size: 50000". The value null restores a default. Other settings are not changed.
raftkv_settings: {}

# The time for which a voter must fail before a spare takes its place, such as 10m. If it is empty, it is not changed.
raftkv_swap_after: ""

# The options of "raftkvctl token create" for each token name. Each secret is written to NAME.token on the admin host.
raftkv_tokens: {}
raftkv_token_directory: "{{ ansible_facts.user_dir }}/raftkv-tokens/{{ raftkv_cluster }}"

# The directory or URL of an encrypted repository for continuous backup. If it is empty, backups are not managed.
raftkv_backup_repository: ""
raftkv_backup_name: main
# By default, the key is the one that an imported kit names, or ~/.config/raftkvctl/backup.key.
raftkv_backup_key_file: ""
# Further options of "raftkvctl backup schedule install".
raftkv_backup_options: [--keep-daily, "7", --drill, monthly]

# Whether to protect the context, so that every change needs the cluster's name. The role never removes the protection.
raftkv_protect: false

# The cluster's name. It confirms changes to a protected context, and the outage of restarting one or two voters.
raftkv_confirm: ""

# Allows a change after which the cluster no longer survives the loss of a zone. Pass it with -e, for one run.
raftkv_accept_lower_tolerance: false
