# The journaled parameters of each kind of operation, for LostHostAdviceTest. The members are node1 to node3.
definitions:
  - &rolling
    cluster: prod
    cluster_id: 7f3a0000-0000-4000-8000-000000000001
    epoch: 1
    nodes:
      - {id: node2, boot_id: "1", voter: true}
      - {id: node3, boot_id: "1", voter: true}
      - {id: node1, boot_id: "1", voter: true, led: true}
  - &ids [node1, node2, node3]
  - &files
    - {node: node1, path: /etc/raftkv/config.yaml, sha256: "00"}
    - {node: node2, path: /etc/raftkv/config.yaml, sha256: "00"}
    - {node: node3, path: /etc/raftkv/config.yaml, sha256: "00"}
  - &edits [{key: cache.max_size, value: "2"}]
  - &node1 {id: node1, http: "http://host1:8080", ssh: host1}
  - &node2 {id: node2, http: "http://host2:8080", ssh: host2}
  - &node3 {id: node3, http: "http://host3:8080", ssh: host3}
  - &node4 {id: node4, http: "http://host4:8080", ssh: host4}
  - &outfit {mark: "1", version: 1.6.0, source: node1, file: /etc/raftkv/config.yaml, edits: []}
  - &joining {place: *node4, address: "host4:7000", instance: a4, outfit: *outfit}
  - &creation
    cluster: prod
    arrivals:
      - {place: *node1, address: "host1:7000", outfit: &package {mark: "1", version: 1.6.0, edits: []}}
      - {place: *node2, address: "host2:7000", instance: a2, outfit: *package}
      - {place: *node3, address: "host3:7000", instance: a3, outfit: *package}
    departures: []
    remarks: []
  - &places
    - {node: node1, data: /HOSTS/host1/data, aside: /HOSTS/host1/data.backup.20270101-030000, ran: true}
    - {node: node2, data: /HOSTS/host2/data, aside: /HOSTS/host2/data.backup.20270101-030000, ran: true}
    - {node: node3, data: /HOSTS/host3/data, aside: /HOSTS/host3/data.backup.20270101-030000, ran: true}
  - &restore
    archive: backup.tar.gz
    cluster: prod
    point: {cluster_id: 7f3a0000-0000-4000-8000-000000000001, term: 1, index: 10, state_hash: "00", warnings: []}
    places: *places

kinds:
  restart: [*rolling]
  config: [{nodes: *rolling, edits: *edits, files: *files}]
  upgrade:
    - nodes: *rolling
      exchanges:
        - {node: node1, from: "1", to: "2", running: 1.5.0, version: 1.6.0, revision: "2"}
        - {node: node2, from: "1", to: "2", running: 1.5.0, version: 1.6.0, revision: "2"}
        - {node: node3, from: "1", to: "2", running: 1.5.0, version: 1.6.0, revision: "2"}
  etcd: [{rolling: *rolling, edits: {node1: *edits, node2: *edits, node3: *edits}, files: *files}]
  access:
    - round: {closing: true, with_tls: false, stage: able}
      outfit: {certified: [], more_names: [], peer_name: raftkv, with_secret: *ids}
      rolling: *rolling
      files: *files
      moves: {node1: {edits: *edits}, node2: {edits: *edits}, node3: {edits: *edits}}
  secret: [{turn: ACCEPT, number: 2, members: *ids, rolling: *rolling, files: *files}]
  change-ca: [{rolling: *rolling, former: ["00"], makes: true, reach: END}]
  cluster: [*creation]
  membership:
    - {cluster: prod, arrivals: [*joining], departures: [], remarks: []}
    - {cluster: prod, arrivals: [*joining], departures: [{id: node2}], remarks: []}
    - {cluster: prod, arrivals: [], departures: [{id: node2, place: *node2, aside: /var/lib/raftkv.removed.20270101-030000}], remarks: []}
    - {cluster: prod, arrivals: [], departures: [{id: node2, place: *node2, deletes_credentials: true}], remarks: []}
    - cluster: prod
      arrivals: [{place: *node2, address: "host2:7000", instance: b2, aside: /var/lib/raftkv.removed.20270101-030000, ran: true, comes_back: true}]
      departures: []
      remarks: []
    - cluster: prod
      arrivals: [{place: *node2, address: "host2:7000", instance: b2, comes_back: true, outfit: *outfit}]
      departures: []
      remarks: []
  restore: [*restore]
  recover:
    - {cluster: prod, epoch: 1, point: {exact: true, index: 10, reach: index 10}, places: *places, lost: [], remarks: []}
  rebuild: [{restore: *restore, provisioning: *creation, kept_admins: [], client_changes: []}]
