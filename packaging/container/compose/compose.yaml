# Three nodes and continuous backup on one machine; see runbooks/containers.md.
# The cluster has neither TLS nor authentication. Its own network can reach it, and its ports are published only on loopback.
# After a change, use restart_nodes in functions.sh. "docker compose up" would restart all nodes at once.
name: raftkv

x-container: &container
  image: ${IMAGE:-raftkv:local}
  read_only: true
  tmpfs: ["/tmp:exec,mode=1777"] # The agent loads Netty's native library from /tmp.
  cap_drop: [ALL]
  mem_limit: 1g
  stop_grace_period: 60s

x-node: &node
  <<: *container
  restart: unless-stopped
  environment:
    RAFTKV_RAFT__ENABLED: "true"
    RAFTKV_RAFT__INITIAL_MEMBERS: &members ${MEMBERS:-http://raftkv-0:8080,http://raftkv-1:8080,http://raftkv-2:8080}
    RAFTKV_RAFT__RAFT_ADDR: 0.0.0.0:7000
    RAFTKV_SERVER__HTTP_ADDR: 0.0.0.0:8080
    RAFTKV_SERVER__NAMES: auto
    # RAFTKV_ETCD__ADDR: 0.0.0.0:2379
    # RAFTKV_LIMITS__MAX_REQUEST_SIZE: 3MiB

x-client: &client
  <<: *container
  healthcheck:
    disable: true
  environment:
    RAFTKVCTL_ENDPOINTS: *members
    RAFTKVCTL_REPO: /backup/raftkv
  working_dir: /var/tmp
  volumes: ["backup:/backup", /var/tmp] # /var/tmp holds temporary copies of the data, so keep it on disk.

services:
  raftkv-0:
    <<: *node
    hostname: raftkv-0
    ports: ["127.0.0.1:8080:8080"]
    volumes: ["data-0:/var/lib/raftkv"]

  raftkv-1:
    <<: *node
    hostname: raftkv-1
    ports: ["127.0.0.1:8081:8080"]
    volumes: ["data-1:/var/lib/raftkv"]

  raftkv-2:
    <<: *node
    hostname: raftkv-2
    ports: ["127.0.0.1:8082:8080"]
    volumes: ["data-2:/var/lib/raftkv"]

  # set_node_count in functions.sh starts these two nodes.
  raftkv-3:
    <<: *node
    profiles: [five-nodes]
    hostname: raftkv-3
    ports: ["127.0.0.1:8083:8080"]
    volumes: ["data-3:/var/lib/raftkv"]

  raftkv-4:
    <<: *node
    profiles: [five-nodes]
    hostname: raftkv-4
    ports: ["127.0.0.1:8084:8080"]
    volumes: ["data-4:/var/lib/raftkv"]

  backup:
    <<: *client
    restart: unless-stopped
    command: [raftkvctl, backup, follow, --keep-daily, "7", --yes]

  # ctl in functions.sh runs its commands here.
  tools:
    <<: *client
    command: [sleep, infinity]

  # on_volume in functions.sh selects the volume.
  maintenance:
    <<: *client
    profiles: [maintenance]
    command: [sleep, infinity]
    volumes: ["backup:/backup", /var/tmp, "data-${NODE_ORDINAL:-0}:/var/lib/raftkv"]

volumes:
  data-0:
  data-1:
  data-2:
  data-3:
  data-4:
  backup:
