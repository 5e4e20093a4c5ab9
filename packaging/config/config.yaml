# Configuration of raftkv-agent, installed as /etc/raftkv/config.yaml. Every value here is the default, and a key that you
# leave out keeps it. Check a change before you restart: raftkv-agent --config /etc/raftkv/config.yaml --validate
#
# An address without a host means all interfaces if its port requires credentials, and otherwise only loopback. To serve
# other hosts, run raftkvctl access enable, or admit anyone on the network with 0.0.0.0:8080 and 0.0.0.0:7000.
server:
  http_addr: ":8080"
  # advertise_http: http://node1:8080   # default: from http_addr and raft.advertise_addr
  idle_timeout: 75s            # connections without requests are closed after this

storage:
  data_dir: /var/lib/raftkv
  snapshot_every: 10000        # operations between automatic snapshots
  snapshot_min_interval: 30s   # minimum time between automatic snapshots
  snapshots_keep: 3
  reserve: 512MiB              # with less free space, writes are rejected; reads and deletes still work

wal:
  batch_enabled: true          # group commit: concurrent writes share one fsync
  batch_size: 100
  batch_wait_time: 10ms        # the longest wait for a batch, reached only under load
  batch_bytes: 1048576
  segment_size: 64MiB
  compaction_enabled: true
  compaction_margin: 100
  backup_max_size: 1GiB
  backup_max_age: 72h

cache:
  enabled: true
  max_size: 10000
  max_bytes: 64MiB
  ttl: 0                       # 0: entries do not expire

# For a cluster, set raft.enabled on every node. For the first start, set bootstrap: true on exactly one. On the others, set
# join_addr with one or more members, for example ["http://node1:8080", "http://node2:8080"].
raft:
  enabled: false
  # node_id: node1             # default: the host name
  raft_addr: ":7000"
  # join_addr: ""
  # initial_members: ""        # instead of bootstrap and join_addr; see raftkvctl cluster init
  bootstrap: false
  # advertise_addr: node1:7000 # default: raft_addr, or the host name
  election_timeout: 1000ms     # the same on all nodes
  snapshot_bandwidth: 0        # bytes per second for sending snapshots; 0: no limit
  tls:
    enabled: false             # mutual TLS between members
    client_auth: true
    # certificate, key, ca: PEM files
    # plain: refused           # accepted or used while raftkvctl access enable is running

auth:
  enabled: false               # on: needs RAFTKV_JWT_SECRET in /etc/raftkv/raftkv.env
  public_stats: true           # /stats needs no token
  public_metrics: true         # /metrics needs no token
  # anonymous: none            # admin while raftkvctl access enable is running

tls:
  enabled: false               # HTTPS instead of HTTP
  client_auth: false
  # certificate, key, ca: PEM files
  # plain: refused             # accepted or used while raftkvctl access enable is running

limits:
  max_request_size: 1MiB
  max_key_size: 4KiB
  max_connections: 1024
  request_timeout: 10s
  rate_limit: 0                # requests per second for each client address; 0: no limit
  memory: auto                 # heap, block cache, memtables and cache together; auto: half of the available memory, at most 2 GiB

watch:
  # max_streams: 10000         # watches and waiting requests; default: fewer with little memory or few open files
  history: 16MiB               # watch buffer size; 0 disables watches and blocking requests

log:
  level: info
  format: text                 # or json
  slow_threshold: 100ms
  access: false                # one line per request

audit:
  enabled: true                # one line for each operation by an administrator, see raftkvctl audit list
  # dir: /var/log/raftkv       # default: audit in data_dir; outside data_dir it survives a restore
  max_size: 10MiB              # maximum size of one file
  keep: 10                     # number of files; the oldest is deleted
