package io.raftkv.ctl.feature.report;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.Role;
import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.access.AuditSummary;
import io.raftkv.api.access.Grant;
import io.raftkv.api.access.SecretHash;
import io.raftkv.api.access.StoredToken;
import io.raftkv.api.access.TokensResponse;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.node.StatsResponse;
import io.raftkv.backup.TimeCoverage;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.CertificateExpiry;
import io.raftkv.ctl.base.client.MetricsSample;
import io.raftkv.ctl.base.client.PrometheusClient;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.context.PrometheusEndpoint;
import io.raftkv.ctl.base.host.HostOutputRedactor;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.TimeRange;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.PrometheusOptions;
import io.raftkv.ctl.service.audit.AuditRow;
import io.raftkv.ctl.service.audit.CommandAuditEntry;
import io.raftkv.ctl.service.audit.NodeAuditLogReader;
import io.raftkv.ctl.service.audit.UserAuditLog;
import io.raftkv.ctl.service.credentials.SecurityMode;
import io.raftkv.ctl.service.diagnosis.StalledBackup;
import io.raftkv.ctl.service.history.ClusterEventLog;
import io.raftkv.ctl.service.history.FiredAlert;
import io.raftkv.ctl.service.history.HistoryClient;
import io.raftkv.ctl.service.history.NodeHistory;
import io.raftkv.ctl.service.history.NodeHistoryQuery;
import io.raftkv.ctl.service.history.PrometheusAlertReader;
import io.raftkv.ctl.service.kit.KitState;
import io.raftkv.ctl.service.kit.KitStatus;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * Collects the {@link ReportData} for a maintenance report. An unavailable source is recorded as a gap and never causes
 * an error.
 */
final class ReportCollector {
    /** The longest period that is shown at one-minute resolution. */
    private static final Duration MINUTE_RESOLUTION_MAX = Duration.ofDays(3);
    /** Two quarters, which is also enough for a forecast. */
    private static final Duration LOOKBACK = Cadence.QUARTERLY.length().multipliedBy(2);

    private static final int AUDIT_LINES_MAX = 20_000;

    private final Invocation invocation;
    private final ClusterStatus status;
    private final TimeRange period;
    private final Instant previousPeriodStart;
    private final Instant earliest;

    ReportCollector(Invocation invocation, ClusterStatus status, TimeRange period) {
        this.invocation = invocation;
        this.status = status;
        this.period = period;
        this.previousPeriodStart = period.since().minus(period.length());
        this.earliest = HistoryResolution.HOUR.startOf(
                Collections.min(List.of(previousPeriodStart, period.until().minus(LOOKBACK))));
    }

    /**
     * Queries all sources.
     *
     * @param hosts whether to read a stopped node's history from its host
     */
    ReportData collect(
            boolean hosts,
            Optional<PrometheusEndpoint> prometheus,
            PartialResult<ClusterBackupSummary> repositories,
            Map<ChecklistItem, SignOff> signOffs) {
        HistoryClient historyClient = invocation.history(status, hosts);
        PartialResult<NodeHistory> hours = histories(historyClient, status.nodes(), HistoryResolution.HOUR, earliest);
        PartialResult<AuditEntry> localAudit = auditEntries();
        ClusterEventLog eventLog = ClusterEventLog.read(invocation::agentOf, status, earliest);
        PartialResult<AuditEntry> audit =
                localAudit.withValues(eventLog.addRequestsTo(localAudit.found(), new TimeRange(earliest, Instant.MAX)));
        return new ReportData(
                period,
                ZoneId.systemDefault(),
                status,
                hours,
                eventLog,
                detail(historyClient, hours.found()),
                prometheus
                        .map(this::alerts)
                        .orElse(PartialResult.absent("no Prometheus server is configured (use --prometheus)")),
                requests(audit),
                AggregatedRequests.of(audit.found(), hours.found(), period.since()),
                commands(),
                queryAgents(ReportCollector::snapshots),
                queryAgents(ReportCollector::security),
                tokens(),
                repositories,
                stalledBackups(),
                kit(),
                signOffs);
    }

    private PartialResult<StalledBackup> stalledBackups() {
        return status.nodes().stream()
                .filter(node -> node.id().equals(status.leader()))
                .findFirst()
                .map(leader -> queryNode(leader, ReportCollector::stalledBackup))
                .orElse(PartialResult.failure("no leader reported the lag of continuous backup"));
    }

    private static PartialResult<StalledBackup> stalledBackup(String id, AgentClient agent) {
        return PartialResult.of(
                StalledBackup.of(MetricsSample.parse(agent.metrics())).stream().toList());
    }

    private KitStatus kit() {
        return status.nodes().stream()
                .filter(node -> node.isUp() && node.http() != null)
                .max(Comparator.comparing(node -> node.id().equals(status.leader())))
                .map(node -> KitStatus.of(invocation.agentOf(status, node)))
                .orElse(new KitStatus(KitState.UNKNOWN, "no node reported the state of the recovery kit"));
    }

    static String describe(Exception problem) {
        return ReportValueFormat.redact(ErrorMessages.of(problem));
    }

    private PartialResult<NodeHistory> histories(
            HistoryClient historyClient, List<NodeStatus> nodes, HistoryResolution historyResolution, Instant since) {
        SortedMap<String, PartialResult<NodeHistory>> results = new TreeMap<>();
        // The client corrects for a node's current clock offset. Later samples are from a clock that was ahead.
        NodeHistoryQuery query = new NodeHistoryQuery(
                historyResolution,
                historyResolution.startOf(since),
                period.until().plus(TimeCoverage.CLOCK_TOLERANCE));
        for (NodeHistory nodeHistory : historyClient.fetch(nodes, query)) {
            results.put(
                    nodeHistory.id(),
                    nodeHistory
                            .missing()
                            .map(reason -> PartialResult.<NodeHistory>failure(ReportValueFormat.redact(reason)))
                            .orElse(PartialResult.of(List.of(nodeHistory))));
        }
        return PartialResult.ofNodes(results);
    }

    /** Returns per-minute samples if the period is short or the cluster is new, and hourly samples otherwise. */
    private ClusterMetricsHistory detail(HistoryClient historyClient, List<NodeHistory> hours) {
        Instant recently = period.until().minus(MINUTE_RESOLUTION_MAX);
        boolean young = hours.stream()
                .flatMap(nodeHistory -> nodeHistory.oldest().stream())
                .allMatch(recently::isBefore);
        if (young || period.length().compareTo(MINUTE_RESOLUTION_MAX) <= 0) {
            List<NodeStatus> nodes = hours.stream()
                    .map(nodeHistory -> status.require(nodeHistory.id()))
                    .toList();
            PartialResult<NodeHistory> minutes =
                    histories(historyClient, nodes, HistoryResolution.MINUTE, previousPeriodStart);
            if (minutes.gaps().isEmpty()) {
                return ClusterMetricsHistory.of(HistoryResolution.MINUTE, minutes.found());
            }
        }
        return ClusterMetricsHistory.of(HistoryResolution.HOUR, hours);
    }

    private PartialResult<FiredAlert> alerts(PrometheusEndpoint server) {
        Instant since =
                Collections.min(List.of(previousPeriodStart, period.until().minus(Cadence.DAILY.length())));
        try (PrometheusClient client = PrometheusOptions.client(server, invocation)) {
            return PartialResult.of(PrometheusAlertReader.of(
                    client, invocation.context().name(), status, new TimeRange(since, period.until())));
        } catch (IOException | CtlException e) {
            return PartialResult.failure(describe(e));
        }
    }

    private PartialResult<AuditEntry> auditEntries() {
        return queryAgents((id, agent) -> {
            List<AuditEntry> entries = NodeAuditLogReader.read(agent, earliest, AUDIT_LINES_MAX);
            String oldest = entries.size() < AUDIT_LINES_MAX
                    ? null
                    : entries.get(entries.size() - 1).time();
            return oldest != null && period.contains(Instant.parse(oldest))
                    ? new PartialResult<>(
                            entries,
                            List.of("the audit log is too long; entries before " + oldest + " were not read"),
                            false,
                            true)
                    : PartialResult.of(entries);
        });
    }

    private static PartialResult<ReportedAuditEntry> requests(PartialResult<AuditEntry> lines) {
        List<AuditEntry> individual = lines.found().stream()
                .filter(entry -> AuditSummary.of(entry).isEmpty())
                .filter(entry -> !entry.recordsProgress() || entry.code() != null)
                .toList();
        return lines.withValues(AuditRow.ofAgents(individual).stream()
                .map(ReportCollector::request)
                .toList());
    }

    private static ReportedAuditEntry request(AuditRow row) {
        boolean denied = row.result().equals(ErrorCode.UNAUTHENTICATED.name())
                || row.result().equals(ErrorCode.FORBIDDEN.name());
        return new ReportedAuditEntry(
                Instant.parse(row.time()),
                // A personal token has the same name as its operator.
                HostOutputRedactor.of(String.valueOf(row.who()).replaceFirst("^(.+) \\(\\1\\)$", "$1")),
                String.valueOf(row.from()).replaceFirst(" via .*", ""),
                row.what(),
                row.succeeded(),
                denied ? 1 + Objects.requireNonNullElse(row.suppressed(), 0) : 0);
    }

    /** Reads only the names of a few commands from the local audit log, because that log contains key names. */
    private PartialResult<CompletedCommand> commands() {
        try {
            List<CompletedCommand> runs = new ArrayList<>();
            for (CommandAuditEntry entry :
                    UserAuditLog.of(invocation.environment()).since(Instant.EPOCH)) {
                String name = entry.argv().stream().limit(2).collect(Collectors.joining(" "));
                if (CompletedCommand.KNOWN.contains(name)
                        && Objects.equals(entry.exitCode(), 0)
                        && !entry.changedNothing()) {
                    // A cluster that is restored for a rehearsal gets the ID of the backup's cluster.
                    boolean ours = name.equals("restore run")
                                    || name.equals("recover cluster")
                                    || entry.cluster() == null
                                    || status.clusterId() == null
                            ? status.name().equals(entry.context())
                            : entry.cluster().startsWith(status.clusterId());
                    runs.add(new CompletedCommand(Instant.parse(entry.time()), name, ours));
                }
            }
            return PartialResult.of(runs);
        } catch (IOException e) {
            return PartialResult.failure("local audit log: " + describe(e));
        }
    }

    private static PartialResult<NodeSnapshotSummary> snapshots(String id, AgentClient agent) {
        StatsResponse stats = agent.stats();
        Optional<Instant> newest = Optional.of(stats.snapshot().lastTimestampMillis())
                .filter(millis -> millis > 0)
                .map(Instant::ofEpochMilli);
        return PartialResult.of(
                List.of(new NodeSnapshotSummary(id, newest, stats.raft().logEntries())));
    }

    private static PartialResult<NodeSecuritySummary> security(String id, AgentClient agent) {
        SecurityMode securityMode = SecurityMode.of(agent.config());
        List<CertificateExpiry> certificates = CertificateExpiry.of(MetricsSample.parse(agent.metrics()));
        return PartialResult.of(List.of(new NodeSecuritySummary(id, securityMode, certificates)));
    }

    /** Merges the nodes' token lists. Each node knows all tokens, but tracks only local use. */
    private PartialResult<TokenUsageSummary> tokens() {
        PartialResult<TokensResponse> responses =
                queryAgents((id, agent) -> PartialResult.of(List.of(agent.tokens(true))));
        Set<String> used = responses.found().stream()
                .flatMap(response -> response.tokens().stream())
                .filter(token -> token.lastUsedMs() != null)
                .map(StoredToken::name)
                .collect(Collectors.toSet());
        return responses.withValues(
                responses.found().stream().max(Comparator.comparingLong(TokensResponse::revision)).stream()
                        .flatMap(newest -> newest.tokens().stream())
                        .map(token -> new TokenUsageSummary(
                                token.name(),
                                Instant.ofEpochMilli(token.secrets().stream()
                                        .mapToLong(SecretHash::sinceMs)
                                        .max()
                                        .orElse(token.createdMs())),
                                Optional.ofNullable(token.expiresMs()).map(Instant::ofEpochMilli),
                                used.contains(token.name()),
                                token.grants().contains(Grant.of(Role.ADMIN)),
                                token.grants().equals(List.of(Grant.of(Role.BACKUP)))))
                        .toList());
    }

    private <T> PartialResult<T> queryAgents(BiFunction<String, AgentClient, PartialResult<T>> query) {
        SortedMap<String, PartialResult<T>> results = new TreeMap<>();
        Parallel.map(status.nodes(), node -> Map.entry(node.id(), queryNode(node, query)))
                .forEach(response -> results.put(response.getKey(), response.getValue()));
        return PartialResult.ofNodes(results);
    }

    private <T> PartialResult<T> queryNode(NodeStatus node, BiFunction<String, AgentClient, PartialResult<T>> query) {
        if (!node.isUp() || node.http() == null) {
            return PartialResult.failure("the node " + node.describeOutage());
        }
        try {
            return query.apply(node.id(), invocation.agentOf(status, node));
        } catch (CtlException e) {
            String reason = describe(e).replace(node.id() + ": ", "");
            // A node whose audit log is disabled does not serve its route.
            boolean disabled = e instanceof AgentException refusal && refusal.errorCode() == ErrorCode.UNKNOWN_PATH;
            return disabled ? PartialResult.absent(reason) : PartialResult.failure(reason);
        }
    }
}
