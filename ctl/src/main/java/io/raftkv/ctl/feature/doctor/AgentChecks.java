package io.raftkv.ctl.feature.doctor;

import static io.raftkv.ctl.base.remedy.ActionKind.CHECK_NETWORK;
import static io.raftkv.ctl.base.remedy.ActionKind.COMMAND;
import static io.raftkv.ctl.base.remedy.ActionKind.FIX_CONFIG;
import static io.raftkv.ctl.base.remedy.ActionKind.INSPECT;
import static io.raftkv.ctl.base.remedy.ActionKind.LOGS;
import static io.raftkv.ctl.base.remedy.ActionKind.MANUAL;
import static io.raftkv.ctl.base.remedy.ActionKind.REBUILD;
import static io.raftkv.ctl.base.remedy.ActionKind.REPAIR_HOST;
import static io.raftkv.ctl.base.remedy.ActionKind.RESTART;
import static io.raftkv.ctl.base.remedy.ActionKind.ROLLING;
import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.node.ConfigResponse;
import io.raftkv.ctl.base.client.CertificateExpiry;
import io.raftkv.ctl.base.client.CertificateExpiryThreshold;
import io.raftkv.ctl.base.client.EtcdCertificateKind;
import io.raftkv.ctl.base.client.MetricsSample;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.cluster.FindingSeverity;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.diagnosis.Expiry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Checks one agent's metrics, using the same thresholds as the alerts. */
final class AgentChecks {
    private static final int WRITES_MIN = 50;
    private static final int READS_MIN = 200;
    private static final double SLOW_SECONDS = 0.1;
    private static final double HIT_RATE_MIN = 0.2;
    private static final long WAL_BYTES_MAX = 10L << 30;
    private static final int SEGMENTS_MAX = 100;
    private static final int ENTRIES_MAX = 50_000;
    private static final Duration HANG_REPORT_WINDOW = Duration.ofDays(1);
    private static final Duration THROTTLE_REPORT_WINDOW = Duration.ofMinutes(5);
    private static final int FSYNCS_MIN = 5;
    private static final double SLOW_FSYNC_SECONDS = 0.1;
    private static final int HEARTBEATS_MIN = 3;
    private static final double SLOW_ROUND_TRIP_SECONDS = 0.15;

    private final Invocation invocation;
    private final NodeFacts node;
    private final String id;
    private final List<DoctorFinding> findings = new ArrayList<>();

    private AgentChecks(Invocation invocation, NodeFacts node) {
        this.invocation = invocation;
        this.node = node;
        this.id = node.id();
    }

    static List<DoctorFinding> of(Invocation invocation, NodeFacts node) {
        AgentChecks checks = new AgentChecks(invocation, node);
        node.recent().ifPresent(checks::checkPerformance);
        node.recent().ifPresent(checks::checkNetwork);
        node.config().ifPresent(checks::checkSettings);
        node.metrics().ifPresent(checks::checkFsyncLatency);
        node.metrics().ifPresent(checks::checkWal);
        node.metrics().ifPresent(checks::checkThrottling);
        node.metrics().ifPresent(checks::checkFaults);
        node.metrics().ifPresent(checks::checkConnections);
        return checks.findings;
    }

    private void warn(FindingCode code, String evidence, String meaning, Remedy remedy) {
        findings.add(DoctorFinding.warning(code, id, evidence, meaning, remedy));
    }

    private void checkPerformance(MetricsSample recent) {
        Stream.of("operation=\"put\"", "operation=\"cas\"")
                .flatMap(label ->
                        recent.percentile99("kvstore_storage_operation_duration_seconds", WRITES_MIN, label).stream())
                .max(Double::compare)
                .filter(seconds -> seconds > SLOW_SECONDS
                        && node.host().flatMap(host -> host.overload("load")).isEmpty())
                .ifPresent(seconds -> warn(
                        FindingCode.WRITE_LATENCY,
                        "p99 write latency is up to " + formatSeconds(seconds),
                        "clients see slow writes",
                        LOGS.on(id, " --since 10m")
                                .comment("the 'slow operation' lines show where the time is spent")));
        double reads = recent.sum("kvstore_storage_operations_total", "operation=\"get\"");
        double hits = recent.sum("kvstore_storage_operations_total", "operation=\"get\"", "status=\"cache_hit\"");
        boolean cached = node.metrics()
                .flatMap(metrics -> metrics.min("kvstore_cache_max_entries"))
                .filter(entries -> entries > 0)
                .isPresent();
        if (cached && reads >= READS_MIN && hits < HIT_RATE_MIN * reads) {
            warn(
                    FindingCode.CACHE_HIT_RATE,
                    "the cache hit rate is " + Math.round(100 * hits / reads) + "%",
                    "each cache miss requires a database read",
                    ROLLING.run("raftkvctl config apply --set cache.max_size=100000"));
        }
        double forwarded = recent.sum("raftkv_raft_proposals_failed_total", "reason=\"not_leader\"");
        double failed = recent.sum("raftkv_raft_proposals_failed_total") - forwarded;
        if (failed > 0) {
            warn(
                    FindingCode.WRITES_FAIL,
                    Math.round(failed) + " writes failed in the last few seconds",
                    "the writes timed out or were rejected",
                    INSPECT.run("raftkvctl status"));
        }
    }

    /**
     * Checks the recent fsync latency, or the latency since startup if there were too few fsyncs since the first
     * sample.
     */
    private void checkFsyncLatency(MetricsSample metrics) {
        String metric = "raftkv_wal_fsync_duration_seconds";
        MetricsSample sample = node.recent()
                .filter(recent -> recent.sum(metric + "_count") >= FSYNCS_MIN)
                .orElse(metrics);
        double fsyncs = sample.sum(metric + "_count");
        double mean = fsyncs == 0 ? 0 : sample.sum(metric + "_sum") / fsyncs;
        if (mean < SLOW_FSYNC_SECONDS) {
            return;
        }
        boolean isLeader = "leader".equals(node.status().role());
        warn(
                FindingCode.SLOW_DISK,
                "mean fsync latency is " + formatSeconds(mean),
                isLeader
                        ? "this node is the leader, so writes may be delayed"
                        : "writes are delayed whenever this node is needed for quorum",
                isLeader ? COMMAND.run("raftkvctl leader transfer") : node.diskLoadRemedy());
    }

    /**
     * Checks heartbeat round-trip times, which only the leader has. If all peers are slow, the leader's own network is
     * the likely cause.
     */
    private void checkNetwork(MetricsSample recent) {
        Map<String, Double> seconds = recent.byLabel("raftkv_raft_peer_heartbeat_seconds_total", "peer");
        Map<String, Double> roundTrips = new TreeMap<>();
        recent.byLabel("raftkv_raft_peer_heartbeats_total", "peer").forEach((peer, count) -> {
            if (count >= HEARTBEATS_MIN) {
                roundTrips.put(peer, seconds.getOrDefault(peer, 0.0) / count);
            }
        });
        int respondingPeers = roundTrips.size();
        roundTrips.values().removeIf(mean -> mean < SLOW_ROUND_TRIP_SECONDS);
        if (roundTrips.isEmpty()
                || node.host().flatMap(host -> host.overload("load")).isPresent()) {
            return;
        }
        if (respondingPeers > 1 && roundTrips.size() == respondingPeers) {
            warn(
                    FindingCode.SLOW_NETWORK,
                    "the round-trip time to every other node is at least "
                            + formatSeconds(Collections.min(roundTrips.values())),
                    "this node is the leader, so writes may be delayed",
                    COMMAND.run("raftkvctl leader transfer"));
            return;
        }
        roundTrips.forEach((peer, mean) -> findings.add(DoctorFinding.warning(
                FindingCode.SLOW_NETWORK,
                peer,
                "the round-trip time from the leader is " + formatSeconds(mean),
                "writes are delayed whenever this node is needed for quorum",
                CHECK_NETWORK.instruct("check the network between " + id + " and " + peer + " with ping or mtr"))));
    }

    private void checkConnections(MetricsSample metrics) {
        long limit = Math.round(metrics.sum("kvstore_http_connections_max"));
        metrics.byLabel("kvstore_http_top_client_connections", "address")
                .forEach((address, count) -> findings.add(DoctorFinding.warning(
                                FindingCode.CONNECTION_LIMIT,
                                id,
                                "limits.max_connections = " + limit + " was exceeded in the last five minutes; "
                                        + address + " had " + Math.round(count) + " connections",
                                "the node closes idle connections early",
                                MANUAL.instruct("look for a connection leak on " + address + " with ss -tnp")
                                        .or(command(
                                                "or: raftkvctl config apply --set limits.max_connections=%s",
                                                2 * limit)))
                        .withPage("config-apply")));
    }

    private void checkSettings(ConfigResponse config) {
        config.doubts()
                .forEach(warning -> warn(
                        FindingCode.DOUBTFUL_SETTING,
                        warning,
                        "the node behaves as it did in version 1.1, but an upgrade or a new node will"
                                + " reject this setting",
                        FIX_CONFIG
                                .instruct("correct the setting on the node's host")
                                .then(RESTART.on(id))));
    }

    private static String formatSeconds(double seconds) {
        return Double.isInfinite(seconds)
                ? "a value above the largest histogram bucket"
                : HumanDuration.format(Duration.ofMillis(Math.round(seconds * 1000)));
    }

    private void checkWal(MetricsSample metrics) {
        double segments = metrics.sum("raftkv_wal_segments_total");
        double bytes = metrics.sum("raftkv_wal_size_bytes");
        double entries = metrics.sum("raftkv_raft_log_entries_total");
        if (segments > SEGMENTS_MAX) {
            findings.add(withSnapshotFix(DoctorFinding.warning(
                    FindingCode.LOG_SEGMENTS,
                    id,
                    "the WAL has " + Math.round(segments) + " segments",
                    "the WAL is not being compacted and will fill the disk",
                    snapshot())));
        } else if (bytes > WAL_BYTES_MAX) {
            findings.add(withSnapshotFix(DoctorFinding.failure(
                    FindingCode.LOG_SIZE,
                    id,
                    "the WAL size is " + HumanSize.format(Math.round(bytes)),
                    "the WAL is not being compacted and will fill the disk",
                    snapshot())));
        } else if (entries > ENTRIES_MAX) {
            findings.add(withSnapshotFix(DoctorFinding.warning(
                    FindingCode.LOG_ENTRIES,
                    id,
                    Math.round(entries) + " log entries are not covered by a snapshot",
                    "the node has to replay these entries at its next start",
                    snapshot())));
        }
        double failure = metrics.sum("raftkv_snapshot_last_failure_timestamp_seconds");
        if (failure > metrics.sum("raftkv_snapshot_last_success_timestamp_seconds")) {
            warn(
                    FindingCode.SNAPSHOTS_FAIL,
                    "the last snapshot failed "
                            + HumanDuration.format(
                                    Duration.between(Instant.ofEpochSecond((long) failure), Instant.now()))
                            + " ago",
                    "the WAL grows until a snapshot succeeds",
                    snapshot());
        }
    }

    private void checkThrottling(MetricsSample metrics) {
        Instant last = Instant.ofEpochSecond((long) metrics.sum("raftkv_snapshot_last_throttle_timestamp_seconds"));
        if (last.plus(THROTTLE_REPORT_WINDOW).isAfter(Instant.now())) {
            warn(
                    FindingCode.WRITES_THROTTLED,
                    "writes were throttled in the last five minutes, because snapshots could not keep up",
                    "data writes are delayed or rejected during a snapshot, so that a restart stays short",
                    MANUAL.instruct("lower the write rate, or give the node a faster disk or more CPUs"));
        }
    }

    private Remedy snapshot() {
        return COMMAND.run(command("raftkvctl snapshot create --node %s", id));
    }

    private DoctorFinding withSnapshotFix(DoctorFinding finding) {
        return finding.withFix(
                "take a snapshot on " + id,
                () -> invocation
                        .agentOf(node.status())
                        .withTimeout(Duration.ofMinutes(10))
                        .snapshot());
    }

    private void checkFaults(MetricsSample metrics) {
        if (metrics.sum("raftkv_scrub_errors_total") > 0) {
            findings.add(DoctorFinding.failure(
                    FindingCode.SNAPSHOT_DAMAGED,
                    id,
                    "the latest snapshot is corrupt",
                    "the disk is losing data, so the live data may also be corrupt",
                    REBUILD.on(id)));
        }
        Duration sinceHang = Duration.between(
                Instant.ofEpochSecond((long) metrics.sum("raftkv_hang_timestamp_seconds")), Instant.now());
        if (sinceHang.compareTo(HANG_REPORT_WINDOW) < 0) {
            warn(
                    FindingCode.HUNG,
                    "the agent hung " + HumanDuration.format(sinceHang) + " ago and exited with code 75",
                    "the service was restarted automatically; this is a bug in raftkv-agent",
                    LOGS.on(id, command(" --since %sm", sinceHang.toMinutes() + 2))
                            .comment("please include the 'thread' lines in a bug report"));
        }
        CertificateExpiry.of(metrics).forEach(this::checkCertificate);
        Expiry.ofTokenInUse(metrics)
                .ifPresent(expiry -> warn(
                        FindingCode.TOKEN_EXPIRY,
                        expiry.describe("a token that is in use"),
                        "requests with an expired token are rejected",
                        Expiry.ROTATE_TOKEN));
    }

    private void checkCertificate(CertificateExpiry expiry) {
        Instant now = Instant.now();
        if (!expiry.isWithin(CertificateExpiryThreshold.WARNING, now)) {
            return;
        }
        Expiry remaining = new Expiry(expiry.remaining(now));
        if (expiry.etcdKind().isPresent()) {
            // A failure would rank before the cluster's own faults, which a client's certificate cannot cause.
            EtcdCertificateKind kind = expiry.etcdKind().get();
            warn(
                    FindingCode.CERTIFICATE,
                    remaining.describe(kind.description()),
                    kind.consequence(),
                    MANUAL.instruct(kind.remedy()));
        } else {
            findings.add(DoctorFinding.of(
                    expiry.isWithin(CertificateExpiryThreshold.CRITICAL, now)
                            ? FindingSeverity.FAILURE
                            : FindingSeverity.WARNING,
                    FindingCode.CERTIFICATE,
                    id,
                    remaining.describe("the certificate " + expiry.file()),
                    "clients and members reject a chain once any certificate in it expires; this is the"
                            + " earliest expiry",
                    INSPECT.run("raftkvctl tls show")
                            .labeled("find the certificate to renew")
                            .then(REPAIR_HOST
                                    .run(command("raftkvctl tls renew %s", id))
                                    .labeled("if you use the built-in CA"))));
        }
    }
}
