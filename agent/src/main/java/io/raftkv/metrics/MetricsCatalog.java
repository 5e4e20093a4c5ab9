package io.raftkv.metrics;

import static io.prometheus.metrics.model.registry.MetricType.COUNTER;
import static io.prometheus.metrics.model.registry.MetricType.GAUGE;
import static io.prometheus.metrics.model.registry.MetricType.HISTOGRAM;

import io.prometheus.metrics.model.registry.MetricType;
import java.util.List;

/**
 * Defines every agent metric by its exact name. Dashboards, alerts and {@code agent/docs/metrics.md} depend on these
 * names, and a test compares this table with a live scrape. Do not change the names that the runbook uses, including
 * the three gauges that end in {@code _total}.
 */
public enum MetricsCatalog {
    HTTP_REQUESTS(
            "kvstore_http_requests_total",
            COUNTER,
            "Completed requests. The status label is the class (2xx); route is the route template, never the key.",
            "method",
            "route",
            "status"),
    HTTP_DURATION(
            "kvstore_http_request_duration_seconds",
            HISTOGRAM,
            "Time from receiving the request headers to the end of the response.",
            "method",
            "route"),
    HTTP_IN_FLIGHT("kvstore_http_requests_in_flight", GAUGE, "Requests in progress."),
    HTTP_CONNECTIONS(
            "kvstore_http_connections",
            GAUGE,
            "Open connections, excluding watches and requests with the wait parameter."),
    HTTP_CONNECTIONS_MAX("kvstore_http_connections_max", GAUGE, "Configured value of limits.max_connections."),
    HTTP_TOP_CLIENT(
            "kvstore_http_top_client_connections",
            GAUGE,
            "Connections from the client address that has the most. Exported only for five minutes"
                    + " after limits.max_connections is exceeded.",
            "address"),
    HTTP_REQUEST_SIZE("kvstore_http_request_size_bytes", HISTOGRAM, "Sizes of request bodies.", "method"),
    HTTP_RESPONSE_SIZE("kvstore_http_response_size_bytes", HISTOGRAM, "Sizes of response bodies.", "method"),
    HTTP_REJECTED(
            "kvstore_http_rejected_total",
            COUNTER,
            "Requests rejected before any work was done: overload, body_too_large, rate_limit.",
            "reason"),
    AUTH_FAILURES(
            "kvstore_auth_failures_total",
            COUNTER,
            "Requests rejected because of their credentials: missing, bad_token, expired, forbidden.",
            "reason"),

    WATCH_STREAMS("raftkv_watch_streams", GAUGE, "Open streams of GET /watch."),
    WAITING_REQUESTS(
            "raftkv_waiting_requests", GAUGE, "Pending requests that use the wait parameter, and blocking queries."),
    WATCH_CHANGES_SENT(
            "raftkv_watch_changes_sent_total",
            COUNTER,
            "Changes sent to streams and long polls, counted once per recipient."),
    WATCH_ENDED(
            "raftkv_watch_ended_total",
            COUNTER,
            "Closed watch streams by reason: client, slow, compacted, no_leader, unauthenticated,"
                    + " draining, other.",
            "reason"),
    WATCH_DELAY(
            "raftkv_watch_delay_seconds",
            HISTOGRAM,
            "Time from applying a change on this node until it is written to a watcher's socket."),
    WATCH_HISTORY_REVISIONS(
            "raftkv_watch_history_revisions", GAUGE, "Number of past revisions from which a watch can resume."),

    SESSIONS("raftkv_sessions", GAUGE, "Open sessions in the cluster."),
    SESSION_RENEWALS(
            "raftkv_session_renewals_total",
            COUNTER,
            "Session renewals that this node handled as the leader: renewed, lost.",
            "result"),
    SESSIONS_ENDED(
            "raftkv_sessions_ended_total",
            COUNTER,
            "Sessions that this node ended as the leader: closed, expired.",
            "cause"),
    EXPIRED_KEYS(
            "raftkv_expired_keys_total",
            COUNTER,
            "Keys that this node deleted as the leader because their TTL expired."),
    EXPIRY_BACKLOG(
            "raftkv_expiry_backlog_seconds",
            GAUGE,
            "How long the oldest expired key has been waiting for deletion; 0 on a follower."),

    CONSUL_ENABLED("raftkv_consul_enabled", GAUGE, "1 if the Consul API is enabled, otherwise 0."),
    CONSUL_TOMBSTONES(
            "raftkv_consul_tombstones",
            GAUGE,
            "Deletion records kept for the indexes of the Consul API. The leader prunes them above 100,000."),
    REVISIONS_ENABLED("raftkv_revisions_enabled", GAUGE, "1 if the revision history is enabled, otherwise 0."),
    REVISIONS_CHANGES("raftkv_revisions_changes", GAUGE, "Changes in the revision history."),
    REVISIONS_BYTES("raftkv_revisions_bytes", GAUGE, "Uncompressed size of the revision history."),
    REVISIONS_MAX_BYTES("raftkv_revisions_max_bytes", GAUGE, "Size above which the oldest changes are pruned."),

    AUDIT_ENTRIES("raftkv_audit_entries_total", COUNTER, "Lines written to the audit log."),
    AUDIT_ERRORS("raftkv_audit_errors_total", COUNTER, "Lines that could not be written to the audit log or fsynced."),

    STORAGE_KEYS("kvstore_storage_keys_total", GAUGE, "Live keys."),
    STORAGE_VALUE_BYTES("kvstore_storage_value_bytes", GAUGE, "Size of live keys and values."),
    STORAGE_OPERATIONS(
            "kvstore_storage_operations_total",
            COUNTER,
            "Reads and writes of keys. Each is counted under exactly one status.",
            "operation",
            "status"),
    STORAGE_DURATION(
            "kvstore_storage_operation_duration_seconds",
            HISTOGRAM,
            "Time from the start of a read or write to its result.",
            "operation"),
    SLOW_OPERATIONS(
            "raftkv_slow_operations_total",
            COUNTER,
            "Reads and writes that took longer than log.slow_threshold.",
            "operation"),

    CACHE_ENTRIES("kvstore_cache_entries", GAUGE, "Entries in the read cache."),
    CACHE_MAX_ENTRIES("kvstore_cache_max_entries", GAUGE, "Maximum number of entries in the read cache."),
    CACHE_BYTES("kvstore_cache_bytes", GAUGE, "Estimated memory used by the read cache."),
    CACHE_EVICTIONS(
            "kvstore_cache_evictions_total",
            COUNTER,
            "Cache entries evicted. The cause label is 'mixed' if cache.ttl is set, and 'size' if it is not.",
            "cause"),

    WAL_SIZE("raftkv_wal_size_bytes", GAUGE, "Size of the write-ahead log on disk."),
    WAL_SEGMENTS("raftkv_wal_segments_total", GAUGE, "Segments (files) of the write-ahead log."),
    WAL_FSYNC("raftkv_wal_fsync_duration_seconds", HISTOGRAM, "WAL fsync latency per group commit."),
    WAL_BATCH_SIZE("raftkv_wal_batch_size", HISTOGRAM, "Writes per group commit."),
    WAL_BATCH_WAIT("raftkv_wal_batch_wait_seconds", HISTOGRAM, "How long the first write of a group commit waited."),
    WAL_APPENDED_BYTES("raftkv_wal_appended_bytes_total", COUNTER, "Bytes appended to the write-ahead log."),
    WAL_APPENDED_ENTRIES("raftkv_wal_appended_entries_total", COUNTER, "Entries appended to the write-ahead log."),
    WAL_ERRORS("raftkv_wal_errors_total", COUNTER, "Write-ahead log errors.", "op", "kind"),
    WAL_REPLAY("raftkv_wal_replay_duration_seconds", GAUGE, "Time spent replaying the WAL at the last startup."),

    COMPACTIONS("raftkv_compactions_total", COUNTER, "Compactions of the write-ahead log.", "result"),
    COMPACTION_DURATION(
            "raftkv_compaction_duration_seconds", HISTOGRAM, "Time to delete the WAL segments that a snapshot covers."),
    COMPACTION_RECLAIMED(
            "raftkv_compaction_reclaimed_bytes_total", COUNTER, "Bytes freed by compacting the write-ahead log."),
    COMPACTION_LAST_SUCCESS(
            "raftkv_compaction_last_success_timestamp_seconds",
            GAUGE,
            "Unix time of the last compaction; 0 if there was none."),

    SNAPSHOTS("raftkv_snapshots_total", COUNTER, "Snapshots by result and trigger.", "result", "trigger"),
    SNAPSHOT_DURATION("raftkv_snapshot_duration_seconds", HISTOGRAM, "Time to create and publish a snapshot."),
    SNAPSHOT_SIZE("raftkv_snapshot_size_bytes", GAUGE, "Size of the newest snapshot."),
    SNAPSHOT_LAST_SUCCESS(
            "raftkv_snapshot_last_success_timestamp_seconds",
            GAUGE,
            "Unix time of the newest snapshot; 0 if there is none."),
    SNAPSHOT_LAST_FAILURE(
            "raftkv_snapshot_last_failure_timestamp_seconds",
            GAUGE,
            "Unix time at which a snapshot last failed; 0 if none has failed since startup."),
    SNAPSHOT_LAST_THROTTLE(
            "raftkv_snapshot_last_throttle_timestamp_seconds",
            GAUGE,
            "Unix time at which a slow snapshot last throttled a write; 0 if none has since startup."),
    SNAPSHOT_LAST_INDEX("raftkv_snapshot_last_index", GAUGE, "Last log index in the newest snapshot."),

    SCRUB_BYTES("raftkv_scrub_bytes_total", COUNTER, "Snapshot bytes verified by the daily background scrub."),
    SCRUB_ERRORS("raftkv_scrub_errors_total", COUNTER, "Corrupt files found by the snapshot scrub."),

    BACKUP_STREAMS("raftkv_backup_streams_total", COUNTER, "Backups sent to clients, by result.", "result"),
    BACKUP_RUNNING("raftkv_backup_streams_running", GAUGE, "Backups being sent now."),
    BACKUP_BYTES("raftkv_backup_streamed_bytes_total", COUNTER, "Size of all backups that were sent completely."),
    BACKUP_LAG(
            "raftkv_backup_lag_seconds",
            GAUGE,
            "Age of the oldest change that a continuous backup lacks; 0 if there is none."),
    BACKUP_BEHIND(
            "raftkv_backup_repositories_behind",
            GAUGE,
            "Continuous backups whose lag exceeds three intervals, plus one minute unless uploads are failing."),

    DISK_FREE("raftkv_data_dir_free_bytes", GAUGE, "Free bytes on the file system of the data directory."),
    DISK_SIZE("raftkv_data_dir_size_bytes", GAUGE, "Size of the file system of the data directory."),
    DISK_STALL("raftkv_disk_stall_seconds", GAUGE, "Age of a stalled write to the data directory; 0 if there is none."),
    DISK_FAILURE(
            "raftkv_disk_failure_timestamp_seconds",
            GAUGE,
            "Unix time at which the agent last exited because of a disk failure; 0 if it never has."),
    HANG(
            "raftkv_hang_timestamp_seconds",
            GAUGE,
            "Unix time at which the agent last exited because it hung; 0 if it never has."),

    RAFT_IS_LEADER(
            "raftkv_raft_is_leader",
            GAUGE,
            "1 while this node is the leader and its quorum is confirmed; a standalone node reports 1."),
    RAFT_HAS_LEADER("raftkv_raft_has_leader", GAUGE, "1 while this node has a leader."),
    RAFT_STATE("raftkv_raft_state", GAUGE, "1 for the current state of this node, 0 for the others.", "state"),
    RAFT_TERM("raftkv_raft_term", GAUGE, "Current term."),
    RAFT_COMMIT_INDEX("raftkv_raft_commit_index", GAUGE, "Highest log index known to be committed."),
    RAFT_APPLIED_INDEX("raftkv_raft_applied_index", GAUGE, "Highest log index applied on this node."),
    RAFT_LAST_INDEX("raftkv_raft_last_index", GAUGE, "Highest log index on this node."),
    RAFT_LOG_ENTRIES("raftkv_raft_log_entries_total", GAUGE, "Log entries after the newest snapshot."),
    RAFT_LEADER_CHANGES(
            "raftkv_raft_leader_changes_total",
            COUNTER,
            "Changes of leader or term that this node has seen, checked once a second."),
    RAFT_RECENT_LEADER_CHANGES(
            "raftkv_raft_recent_leader_changes",
            GAUGE,
            "Changes of leader that this node has seen within the last 15 minutes."),
    RAFT_ELECTIONS("raftkv_raft_elections_total", COUNTER, "Elections that this node has won.", "result"),
    RAFT_PEERS("raftkv_raft_peers", GAUGE, "Members in the committed configuration, including this node."),
    RAFT_VOTERS("raftkv_raft_voters", GAUGE, "Voters in the committed configuration."),
    RAFT_FAILURE_TOLERANCE(
            "raftkv_raft_failure_tolerance", GAUGE, "How many of the voters can fail without losing quorum."),
    RAFT_VOTER_SWAPS(
            "raftkv_raft_voter_swaps_total",
            COUNTER,
            "Voters that this node, as the leader, has swapped with a spare."),
    RAFT_VOTERS_NOT_SPREAD(
            "raftkv_raft_voters_not_spread",
            GAUGE,
            "1 on the leader while a swap with a spare would let the cluster survive the loss of more zones."),
    RAFT_RECENT_LEADERSHIP_RETURNS(
            "raftkv_raft_recent_leadership_returns",
            GAUGE,
            "Leadership transfers from this node to the preferred zone within the last 15 minutes."),
    RAFT_FOLLOWER_LAG(
            "raftkv_raft_follower_lag_entries",
            GAUGE,
            "Leader only: a member's replication lag in log entries.",
            "peer"),
    RAFT_FOLLOWER_LAST_CONTACT(
            "raftkv_raft_follower_last_contact_seconds",
            GAUGE,
            "Leader only: time since a member last responded.",
            "peer"),
    RAFT_PEER_SENT(
            "raftkv_raft_peer_sent_bytes_total",
            COUNTER,
            "Size of the requests that this node sent to a member.",
            "peer"),
    RAFT_PEER_RECEIVED(
            "raftkv_raft_peer_received_bytes_total",
            COUNTER,
            "Size of the responses that this node received from a member.",
            "peer"),
    RAFT_PEER_ERRORS(
            "raftkv_raft_rpc_errors_total",
            COUNTER,
            "Requests to a member that could not be sent or timed out.",
            "peer"),
    RAFT_PEER_HEARTBEATS(
            "raftkv_raft_peer_heartbeats_total", COUNTER, "Heartbeats that a member has acknowledged.", "peer"),
    RAFT_PEER_HEARTBEAT_SECONDS(
            "raftkv_raft_peer_heartbeat_seconds_total",
            COUNTER,
            "Total round-trip time of acknowledged heartbeats. Divide by the heartbeat count for the average.",
            "peer"),
    RAFT_PROPOSALS_PENDING("raftkv_raft_proposals_pending", GAUGE, "Proposed writes that have not completed yet."),
    RAFT_PROPOSALS("raftkv_raft_proposals_total", COUNTER, "Writes by result.", "result"),
    RAFT_PROPOSALS_FAILED("raftkv_raft_proposals_failed_total", COUNTER, "Failed writes by reason.", "reason"),
    RAFT_COMMIT_DURATION(
            "raftkv_raft_commit_duration_seconds", HISTOGRAM, "Time from the proposal of a write to its commit."),
    RAFT_APPLY_DURATION(
            "raftkv_raft_apply_duration_seconds", HISTOGRAM, "Time from the commit of a write to its result."),
    RAFT_READ_INDEX_DURATION(
            "raftkv_raft_read_index_duration_seconds", HISTOGRAM, "Time to confirm that a read is linearizable."),
    RAFT_SNAPSHOT_INSTALLS(
            "raftkv_raft_snapshot_installs_total",
            COUNTER,
            "Snapshots installed from a leader.",
            "direction",
            "result"),

    BUILD_INFO(
            "raftkv_build_info",
            GAUGE,
            "Build information in labels; the value is always 1.",
            "version",
            "revision",
            "java"),
    CONFIG_LOADED(
            "raftkv_config_last_reload_success_timestamp_seconds",
            GAUGE,
            "Unix time at which the configuration was read."),
    TLS_NOT_AFTER(
            "raftkv_tls_certificate_not_after_timestamp_seconds",
            GAUGE,
            "Unix time of the earliest expiry in the certificate chain, including its CA. The files etcd.client and etcd.client_ca are the etcd client certificate and client CA that are due first; 0 if no client is connected.",
            "file"),
    TLS_NOT_BEFORE(
            "raftkv_tls_certificate_not_before_timestamp_seconds",
            GAUGE,
            "Unix time from which the certificate with the earliest expiry is valid.",
            "file"),
    TOKEN_EXPIRY(
            "raftkv_token_expiry_timestamp_seconds",
            GAUGE,
            "Unix time of the earliest expiry among tokens used on this node in the last 30 days; 0 if"
                    + " there is none."),
    REPLICA_DIVERGENCE(
            "raftkv_replica_divergence",
            GAUGE,
            "1 when the members' data differs at the same log index and this node is not part of a"
                    + " majority with identical data.");

    private final String metric;
    private final MetricType kind;
    private final String help;
    private final List<String> labels;

    MetricsCatalog(String metric, MetricType kind, String help, String... labels) {
        this.metric = metric;
        this.kind = kind;
        this.help = help;
        this.labels = List.of(labels);
    }

    /** Returns the exported name, without histogram suffixes. */
    public String metric() {
        return metric;
    }

    public MetricType kind() {
        return kind;
    }

    public String help() {
        return help;
    }

    public List<String> labels() {
        return labels;
    }
}
