# The lines of the operations runbook that look at something or trigger a snapshot, as they stand there, by its chapters.
# "answer" is what they must print in every mode; "cluster" and "single" add what differs, and among single
# nodes "open" and "protected" (without and with authentication). A block without an answer for a mode has no meaning there. "host" is where it runs; without it, on every node.
Monitoring:
  - title: metrics of the table, the alert rules and the key queries
    run: curl http://localhost:8080/metrics
    answer:
      some:
        - '^kvstore_http_requests_total\{.*status="5xx"\} '
        - '^kvstore_storage_keys_total 3\b'
        - '^raftkv_wal_size_bytes [1-9]'
        - '^raftkv_wal_segments_total [1-9]'
        - '^kvstore_storage_operation_duration_seconds_bucket\{operation="put",le="0\.1"\} '
        - '^kvstore_storage_operations_total\{operation="get",status="cache_hit"\} '
        - '^raftkv_raft_is_leader [01]\b'
        - '^raftkv_raft_log_entries_total [0-9]'
    single:
      some: ['^raftkv_raft_is_leader 1\b']

Backup & Restore:
  - title: trigger a snapshot; also in "WAL growing unbounded"
    run: |
      curl -X POST http://localhost:8080/admin/snapshot \
        -H "Authorization: Bearer $TOKEN"
    answer:
      json:
        - .message == "snapshot created successfully"
        - .snapshot | test("^/.+/snapshots/snapshot-[0-9]+$")
        - .index > 0 and .term > 0 and .size_bytes > 0 and .duration_ms >= 0
        - .sha256 | test("^[0-9a-f]{64}$")
  - title: backup-raftkv.sh
    host: node1
    run: |
      #!/bin/bash
      # backup-raftkv.sh

      BACKUP_DIR="/backup/raftkv/$(date +%Y%m%d-%H%M%S)"
      DATA_DIR="/var/lib/raftkv"

      # Create backup directory
      mkdir -p $BACKUP_DIR

      # Trigger snapshot
      curl -X POST http://localhost:8080/admin/snapshot \
        -H "Authorization: Bearer $TOKEN"

      # Wait for snapshot to complete
      sleep 5

      # Copy snapshots
      cp -r $DATA_DIR/snapshots $BACKUP_DIR/

      # Copy WAL (optional, for point-in-time recovery)
      cp $DATA_DIR/*.wal $BACKUP_DIR/ 2>/dev/null || true

      # Compress
      tar -czf $BACKUP_DIR.tar.gz -C $(dirname $BACKUP_DIR) $(basename $BACKUP_DIR)
      rm -rf $BACKUP_DIR

      echo "Backup created: $BACKUP_DIR.tar.gz"
    answer:
      lines:
        - '\{"snapshot":".+/snapshots/snapshot-[0-9]+","message":"snapshot created successfully",.*\}'
        - 'Backup created: .*/backup/raftkv/[0-9]{8}-[0-9]{6}\.tar\.gz'
  - title: what is in that archive, under a name that restore-raftkv.sh does not look for
    host: node1
    run: tar -tzf /backup/raftkv/*.tar.gz
    answer:
      some:
        - '^[0-9]{8}-[0-9]{6}/$'
        - '^[0-9-]+/snapshots/snapshot-[0-9]+/MANIFEST\.json$'
        - '^[0-9-]+/[0-9]{10}-[0-9]{19}\.wal$'
  - title: identify a follower and trigger its snapshot
    host: desk
    run: |
      FOLLOWER=$(curl -s http://node1:8080/cluster/nodes | \
        jq -r '.nodes[] | select(.id != "node1") | .id' | head -1)
      curl -X POST http://$FOLLOWER:8080/admin/snapshot \
        -H "Authorization: Bearer $TOKEN"
    cluster:
      json:
        - .message == "snapshot created successfully"
        - .snapshot | test("/node2/data/snapshots/snapshot-[0-9]+$")
  - title: verify a restored node
    run: curl http://localhost:8080/health
    answer:
      json: ['.status == "healthy" and .reasons == []']

Performance Tuning:
  - title: get statistics
    run: curl http://localhost:8080/stats | jq
    answer:
      json:
        - .store.key_count == 3
        - '[.cache.hit_rate, .cache.evictions, .wal.size_bytes, .raft.term] | all(type == "number")'
      some: ['^  "store": \{$']
  - title: check metrics
    run: curl http://localhost:8080/metrics | grep duration
    answer:
      some:
        - '^kvstore_storage_operation_duration_seconds_count\{operation="get"\} '
        - '^kvstore_http_request_duration_seconds_count\{'
        - '^raftkv_wal_fsync_duration_seconds_count [1-9]'
  - title: current hit rate; also in "low cache hit rate"
    run: curl http://localhost:8080/stats | jq '.cache.hit_rate'
    answer:
      json: ['type == "number" and . > 0 and . <= 1']

Cluster Operations:
  - title: verify join; also after a restore, a removal, a restart and an upgrade
    host: desk
    run: curl http://node1:8080/cluster/nodes
    cluster:
      json:
        - '[.nodes[].id] == ["node1", "node2", "node3"] and .count == 3'
        - '[.nodes[].suffrage] == ["Voter", "Voter", "Voter"]'
        - '[.nodes[].address | test("^127.0.0.1:[0-9]+$")] | all'
    single:
      json:
        - '[.nodes[].id] == ["node1"] and .count == 1 and .nodes[0].suffrage == "Voter"'
        - .nodes[0].address | test("^127.0.0.1:[0-9]+$")
  - title: add node4, create its configuration, and whether that is one
    host: node4
    run: |
      sudo mkdir -p /var/lib/raftkv

      # 3. Create configuration
      cat <<EOF | sudo tee /etc/raftkv/config.yaml
      raft:
        enabled: true
        node_id: "node4"
        raft_addr: "node4:7000"
        join_addr: "http://node1:8080/cluster/join"

      # ... other config ..., with the step that legacy-runbook.md names
      server:
        http_addr: 0.0.0.0:8080
      EOF
      raftkv --config /etc/raftkv/config.yaml --validate
    answer:
      some:
        - '^  raft_addr: "node4:7000"$'
        - '^configuration is valid$'
  - title: remove a node that is none, from a cluster of one
    host: desk
    run: |
      curl -X POST http://node1:8080/cluster/remove \
        -H "Content-Type: application/json" \
        -d '{"node_id": "node3"}'
    open:
      json: ['.code == "NODE_NOT_FOUND" and (.error | test("node3 is not a member; members are node1"))']
    protected:
      json: ['.code == "UNAUTHENTICATED"']
  - title: the URL of join_addr, called for a new member of a node that opens no Raft port
    host: desk
    run: |
      curl -X POST http://node1:8080/cluster/join \
        -H "Content-Type: application/json" \
        -d '{"node_id": "node4", "addr": "node4:7000"}'
    open:
      json: ['.code == "CONFLICT" and (.error | test("raft.enabled: true"))']
    protected:
      json: ['.code == "UNAUTHENTICATED"']
  - title: identify the current leader
    run: |
      LEADER=$(curl -s http://node1:8080/cluster/leader | jq -r '.leader')
      echo $LEADER
    cluster:
      lines: ['node[123]']
    single:
      lines: [node1]
  - title: verify the new leader
    host: desk
    run: |
      sleep 2
      curl http://node2:8080/cluster/leader
    cluster:
      json:
        - .leader | test("^node[123]$")
        - '.state == (if .leader == "node2" then "Leader" else "Follower" end)'
        - .leader_http | test("^http://127.0.0.1:[0-9]+$")
  - title: cluster health check
    host: desk
    run: |
      #!/bin/bash
      # cluster-health-check.sh

      NODES=("node1:8080" "node2:8080" "node3:8080")

      echo "=== Cluster Health Check ==="
      echo

      for node in "${NODES[@]}"; do
        echo "Node: $node"

        # Health
        STATUS=$(curl -s http://$node/health | jq -r '.status')
        echo "  Status: $STATUS"

        # Role
        ROLE=$(curl -s http://$node/cluster/leader | jq -r '.state')
        echo "  Role: $ROLE"

        # Key count
        KEYS=$(curl -s http://$node/stats | jq -r '.store.key_count')
        echo "  Keys: $KEYS"

        echo
      done

      # Leader
      LEADER=$(curl -s http://node1:8080/cluster/leader | jq -r '.leader')
      echo "Current Leader: $LEADER"
    cluster:
      lines:
        - === Cluster Health Check ===
        - 'Node: node1:8080'
        - '  Status: healthy'
        - '  Role: (Leader|Follower)'
        - '  Keys: 3'
        - 'Node: node2:8080'
        - '  Status: healthy'
        - '  Role: (Leader|Follower)'
        - '  Keys: 3'
        - 'Node: node3:8080'
        - '  Status: healthy'
        - '  Role: (Leader|Follower)'
        - '  Keys: 3'
        - 'Current Leader: node[123]'
    single:
      lines:
        - === Cluster Health Check ===
        - 'Node: node1:8080'
        - '  Status: healthy'
        - '  Role: Leader'
        - '  Keys: 3'
        - 'Node: node2:8080'
        - '  Status: '
        - '  Role: '
        - '  Keys: '
        - 'Node: node3:8080'
        - '  Status: '
        - '  Role: '
        - '  Keys: '
        - 'Current Leader: node1'

Troubleshooting:
  - title: high write latency, check latency
    run: curl http://localhost:8080/metrics | grep operation_duration
    answer:
      some: ['^kvstore_storage_operation_duration_seconds_bucket\{operation="put",le="\+Inf"\} ']
  - title: high write latency, check WAL size
    run: ls -lh /var/lib/raftkv/*.wal
    answer:
      some: ['/data/[0-9-]+\.wal$']
  - title: low cache hit rate, check evictions
    run: curl http://localhost:8080/stats | jq '.cache.evictions'
    answer:
      lines: ['0']
  - title: WAL growing, size
    run: du -sh /var/lib/raftkv/*.wal
    answer:
      some: ['\.wal$']
  - title: WAL growing, segment count
    run: ls /var/lib/raftkv/*.wal | wc -l
    answer:
      json: ['. >= 1']
  - title: WAL growing, compaction status
    run: curl http://localhost:8080/metrics | grep compaction
    answer:
      some:
        - '^raftkv_compactions_total\{result="success"\} '
        - '^raftkv_compaction_reclaimed_bytes_total '
  - title: WAL growing, snapshot creation
    run: sudo journalctl -u raftkv | grep snapshot
    answer:
      some: ['snapshot published path=\S+ index=[0-9]+']
  - title: no leader, status on all nodes
    host: desk
    run: |
      for node in node1 node2 node3; do
        echo "=== $node ==="
        curl http://$node:8080/cluster/leader
      done
    cluster:
      lines:
        - === node1 ===
        - '\{"leader":"node[123]","state":"(Leader|Follower)",.*\}'
        - === node2 ===
        - '\{"leader":"node[123]","state":"(Leader|Follower)",.*\}'
        - === node3 ===
        - '\{"leader":"node[123]","state":"(Leader|Follower)",.*\}'
    single:
      exit: 7
      lines:
        - === node1 ===
        - '\{"leader":"node1","state":"Leader",.*\}'
        - === node2 ===
        - === node3 ===
  - title: no leader, Raft logs
    run: sudo journalctl -u raftkv | grep -i "leader\|election\|vote"
    answer:
      some: ['(?i)leader']
  - title: clock skew
    host: desk
    run: |
      ssh node1 "date"
      ssh node2 "date"
      ssh node3 "date"
    answer:
      lines: ['.*20[0-9]{2}.*', '.*20[0-9]{2}.*', '.*20[0-9]{2}.*']
  - title: service does not start, check service status
    run: sudo systemctl status raftkv
    answer:
      some: ['Active: active \(running\)']
  - title: service does not start, check logs
    run: sudo journalctl -u raftkv -n 100 --no-pager
    answer:
      some: [' agent started node_id=']
  - title: port in use, netstat
    run: sudo netstat -tulpn | grep 8080
    answer:
      some: ['^tcp6? .*:8080 .* LISTEN +[0-9]+/java']
  - title: port in use, lsof
    run: sudo lsof -i :8080
    answer:
      some: ['^java .*:8080 \(LISTEN\)']
  - title: permission denied, fix ownership
    run: |
      sudo chown -R raftkv:raftkv /var/lib/raftkv
      echo $?
    answer:
      lines: ['0']
  - title: invalid configuration, validate YAML syntax
    run: |
      # Validate YAML syntax
      yamllint /etc/raftkv/config.yaml && echo well-formed
    answer:
      some: [well-formed]
  - title: missing JWT secret
    run: |
      # Check environment
      sudo systemctl show raftkv | grep RAFTKV_JWT_SECRET
    answer:
      lines: [PassEnvironment=RAFTKV_JWT_SECRET]
  - title: service does not start, check the configuration
    run: raftkv --config /etc/raftkv/config.yaml --validate
    answer:
      some: ['valid|ok']
  - title: service does not start, permissions
    run: |
      ls -la /var/lib/raftkv
      ls -la /etc/raftkv/config.yaml
    answer:
      some: ['\.wal$', ' raft$', ' snapshots$', '/config\.yaml$']

Incident Response:
  - title: complete outage, check all nodes
    host: desk
    run: |
      # Check all nodes
      for node in node1 node2 node3; do
        curl -m 2 http://$node:8080/health || echo "$node DOWN"
      done
    cluster:
      lines:
        - '\{"status":"healthy","node_id":"node1".*\}'
        - '\{"status":"healthy","node_id":"node2".*\}'
        - '\{"status":"healthy","node_id":"node3".*\}'
    single:
      lines:
        - '\{"status":"healthy","node_id":"node1".*\}'
        - node2 DOWN
        - node3 DOWN
  - title: verify recovery; also after an upgrade
    host: desk
    run: curl http://node1:8080/stats
    answer:
      json: ['.store.key_count == 3 and .node.id == "node1"']

Maintenance Procedures:
  - title: rolling upgrade, verify a node
    host: desk
    run: curl http://node2:8080/health
    cluster:
      json: ['.status == "healthy" and .node_id == "node2"']
