package io.raftkv.ctl.feature.timeline;

import io.raftkv.api.ExitCode;
import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.ctl.base.client.PrometheusClient;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.context.PrometheusEndpoint;
import io.raftkv.ctl.base.journal.KnownOperation;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.TimeRange;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationCatalog;
import io.raftkv.ctl.cli.PrometheusOptions;
import io.raftkv.ctl.service.audit.AuditRow;
import io.raftkv.ctl.service.audit.CommandAuditEntry;
import io.raftkv.ctl.service.audit.NodeAuditLogReader;
import io.raftkv.ctl.service.audit.UserAuditLog;
import io.raftkv.ctl.service.history.ClusterEventLog;
import io.raftkv.ctl.service.history.FiredAlert;
import io.raftkv.ctl.service.history.HistoryClient;
import io.raftkv.ctl.service.history.LostHistory;
import io.raftkv.ctl.service.history.NodeHistory;
import io.raftkv.ctl.service.history.NodeHistoryQuery;
import io.raftkv.ctl.service.history.PrometheusAlertReader;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects a timeline's data from the nodes, the local audit log, the backup repositories and Prometheus. An unavailable
 * source is recorded as a gap and does not stop the collection.
 */
final class TimelineCollector {
    /**
     * The hourly history to read before the range, in order to determine the leader, the running versions and the usual
     * number of deletes per hour.
     */
    private static final Duration HOURLY_LOOKBACK = Duration.ofDays(31);

    private static final Duration MINUTE_LOOKBACK = Duration.ofDays(1);

    /** The margin for operations that start before the range or end after it. */
    private static final Duration ACTION_MARGIN = Duration.ofHours(1);

    private static final int REQUESTS_MAX = 20_000;

    private final Invocation invocation;
    private final ClusterStatus status;
    private final TimeRange timeRange;
    private final Instant now;
    private final List<TimelineGap> gaps = new ArrayList<>();
    /** The gaps that do not change the exit code. */
    private final List<TimelineGap> toleratedGaps = new ArrayList<>();

    /**
     * One node's history and audit log.
     *
     * @param failure the reason that the audit log could not be read, or {@code null}
     */
    private record NodeData(
            NodeHistory hours, NodeHistory minutes, List<AuditEntry> auditEntries, CtlException failure) {}

    TimelineCollector(Invocation invocation, ClusterStatus status, TimeRange timeRange, Instant now) {
        this.invocation = invocation;
        this.status = status;
        this.timeRange = timeRange;
        this.now = now;
    }

    /** Returns the gaps that {@link #collect} recorded. */
    List<TimelineGap> gaps() {
        return Stream.concat(gaps.stream(), toleratedGaps.stream()).toList();
    }

    /** Returns whether every source that still exists has responded. */
    boolean isComplete() {
        return gaps.isEmpty();
    }

    /**
     * Queries all sources.
     *
     * @throws CtlException if the nodes return no data because they reject the token
     */
    TimelineSources collect(Optional<PrometheusEndpoint> prometheus) {
        List<NodeData> nodeData = Parallel.map(status.nodes(), this::collect);
        if (nodeData.stream().allMatch(each -> each.hours().missing().isPresent())) {
            for (NodeData each : nodeData) {
                if (each.failure() != null && each.failure().exitCode() == ExitCode.ACCESS_DENIED) {
                    throw each.failure();
                }
            }
        }
        nodeData.forEach(this::recordGaps);
        ClusterEventLog eventLog = ClusterEventLog.read(
                invocation::agentOf, status, timeRange.since().minus(HOURLY_LOOKBACK));
        eventLog.failure().ifPresent(reason -> gaps.add(new TimelineGap("cluster", "event log", reason)));
        recordPermanentGaps(nodeData, eventLog);
        List<CommandAuditEntry> commands =
                commands().stream().filter(this::isForThisCluster).toList();
        return new TimelineSources(
                now,
                nodeData.stream().map(NodeData::hours).toList(),
                nodeData.stream().map(NodeData::minutes).toList(),
                eventLog,
                status.nodes().stream()
                        .filter(this::isKnownDown)
                        .map(NodeStatus::id)
                        .collect(Collectors.toSet()),
                requests(nodeData, eventLog),
                nodeData.stream()
                        .filter(node ->
                                node.failure() != null || node.auditEntries().size() == REQUESTS_MAX)
                        .map(node -> node.hours().id())
                        .toList(),
                commands,
                commands.stream()
                        .filter(TimelineCollector::isRunning)
                        .map(CommandAuditEntry::id)
                        .collect(Collectors.toSet()),
                operations(),
                backupGaps(),
                prometheus.map(this::alerts).orElse(List.of()));
    }

    /** A timeout counts only if the leader confirms it, because this machine's link may be the cause. */
    private boolean isKnownDown(NodeStatus node) {
        return node.hasTimedOut() ? status.hasLeader() && !node.answersLeader() : !node.isUp() || !node.answersLeader();
    }

    /** Checks the start time as well as the PID, because PIDs are reused. */
    private static boolean isRunning(CommandAuditEntry command) {
        return command.exitCode() == null
                && ProcessHandle.of(command.pid())
                        .flatMap(process -> process.info().startInstant())
                        .filter(Instant.parse(command.time()).plusSeconds(1)::isAfter)
                        .isPresent();
    }

    private NodeData collect(NodeStatus node) {
        HistoryClient historyClient = invocation.history(status, true);
        // Read up to the present, because the timeline shows when a node recovered.
        Instant end = now.plus(HistoryResolution.MINUTE.length());
        NodeHistory hours = historyClient.fetch(
                node,
                new NodeHistoryQuery(HistoryResolution.HOUR, timeRange.since().minus(HOURLY_LOOKBACK), end));
        NodeHistory minutes = hours.missing().isEmpty() && timeRange.until().isAfter(TimelineSources.minutesSince(now))
                ? historyClient.fetch(
                        node,
                        new NodeHistoryQuery(
                                HistoryResolution.MINUTE, timeRange.since().minus(MINUTE_LOOKBACK), end))
                : NodeHistory.of(node.id(), List.of(), List.of());
        try {
            TimeRange nodeRange = new TimeRange(
                    timeRange.since().minus(ACTION_MARGIN).plus(hours.clockAhead()),
                    timeRange.until().plus(ACTION_MARGIN).plus(hours.clockAhead()));
            List<AuditEntry> trail = NodeAuditLogReader.read(
                    invocation::agentOf, status, node, nodeRange.since(), nodeRange.until(), REQUESTS_MAX);
            return new NodeData(hours, minutes, trail, null);
        } catch (CtlException e) {
            return new NodeData(hours, minutes, List.of(), e);
        }
    }

    private void recordGaps(NodeData nodeData) {
        String node = nodeData.hours().id();
        nodeData.hours()
                .missing()
                .or(nodeData.minutes()::missing)
                .ifPresent(reason -> gaps.add(new TimelineGap(node, "history", reason)));
        if (nodeData.failure() != null) {
            gaps.add(new TimelineGap(
                    node, "audit trail", nodeData.failure().getMessage().replace(node + ": ", "")));
        } else if (nodeData.auditEntries().size() == REQUESTS_MAX) {
            gaps.add(new TimelineGap(
                    node,
                    "audit trail",
                    "only the newest " + TimelineEntry.pluralize(REQUESTS_MAX, "line")
                            + " were read; specify a shorter period"));
        }
    }

    private void recordPermanentGaps(List<NodeData> nodeData, ClusterEventLog eventLog) {
        eventLog.describeGaps(timeRange, ZoneId.systemDefault())
                .forEach(gap -> toleratedGaps.add(new TimelineGap("cluster", "event log", gap)));
        List<NodeHistory> members = nodeData.stream().map(NodeData::hours).toList();
        eventLog.nodesWithFutureEvents(members)
                .forEach(node -> toleratedGaps.add(new TimelineGap(
                        node,
                        "history",
                        "its clock was ahead, and the events that it dated in the future are not shown")));
        List<LostHistory> lostHistories = LostHistory.of(eventLog.addEventsTo(members), timeRange.since());
        for (LostHistory lost : lostHistories) {
            toleratedGaps.add(
                    lost.eventsKept()
                            ? new TimelineGap(
                                    lost.node(),
                                    "audit trail",
                                    lost.reason() + "; earlier requests are shown if they are in the event log")
                            : new TimelineGap(
                                    lost.node(),
                                    "history",
                                    lost.reason()
                                            + "; events, deletions and requests that were recorded only there are not shown"));
        }
        nodeData.stream()
                .filter(node -> lostHistories.stream()
                        .map(LostHistory::node)
                        .noneMatch(node.hours().id()::equals))
                .filter(this::hasLostAuditLog)
                .forEach(node -> toleratedGaps.add(new TimelineGap(
                        node.hours().id(),
                        "audit trail",
                        "no entries precede the restore or recovery, which may have"
                                + " set them aside with the old data")));
    }

    /** A node that runs as a service keeps its history when its data directory, with the audit log, is set aside. */
    private boolean hasLostAuditLog(NodeData node) {
        NodeHistory history = node.hours();
        return node.failure() == null
                && history.events().stream()
                        .flatMap(event -> history.epochStart(event).stream())
                        .filter(opened -> opened.isAfter(timeRange.since()))
                        .map(opened -> opened.plus(history.clockAhead()))
                        .anyMatch(opened -> history.events().get(0).time().isBefore(opened)
                                && node.auditEntries().stream()
                                        .noneMatch(entry ->
                                                Instant.parse(entry.time()).isBefore(opened)));
    }

    private List<TimelineAuditEntry> requests(List<NodeData> nodeData, ClusterEventLog eventLog) {
        Map<String, Duration> clockOffsets = nodeData.stream()
                .map(NodeData::hours)
                .collect(Collectors.toMap(NodeHistory::id, NodeHistory::clockAhead, (one, other) -> one));
        return AuditRow.deduplicateRequests(eventLog.addRequestsTo(
                        nodeData.stream()
                                .flatMap(each -> each.auditEntries().stream())
                                .toList(),
                        new TimeRange(
                                timeRange.since().minus(ACTION_MARGIN),
                                timeRange.until().plus(ACTION_MARGIN))))
                .stream()
                .map(entry -> new TimelineAuditEntry(
                        Instant.parse(entry.time()).minus(clockOffsets.getOrDefault(entry.node(), Duration.ZERO)),
                        entry))
                .sorted(Comparator.comparing(TimelineAuditEntry::time))
                .toList();
    }

    private List<CommandAuditEntry> commands() {
        try {
            List<CommandAuditEntry> all = UserAuditLog.of(invocation.environment())
                    .since(timeRange.since().minus(ACTION_MARGIN));
            return AuditRow.deduplicateCommands(all).stream()
                    .filter(command -> !command.changedNothing())
                    .toList();
        } catch (IOException e) {
            gaps.add(new TimelineGap(AuditRow.LOCAL, "audit trail", ErrorMessages.of(e)));
            return List.of();
        }
    }

    /**
     * Returns whether the command targeted this cluster. A command records its cluster when it finishes, so an
     * unfinished command counts only if no other context exists.
     */
    private boolean isForThisCluster(CommandAuditEntry command) {
        if (command.exitCode() == null) {
            return invocation.contextStore().contexts().stream()
                    .allMatch(other -> other.name().equals(invocation.context().name()));
        }
        return command.cluster() != null && status.clusterId() != null
                ? command.cluster().startsWith(status.clusterId())
                : invocation.context().name().equals(command.context());
    }

    /** Omits the journals of an earlier cluster that had this context's name. */
    private List<KnownOperation> operations() {
        return new OperationCatalog(invocation)
                .list().stream()
                        .filter(known -> !known.local()
                                || isThisCluster(known.operation().begun().clusterId()))
                        .toList();
    }

    private boolean isThisCluster(String clusterId) {
        return clusterId == null || status.clusterId() == null || clusterId.equals(status.clusterId());
    }

    /** An unreadable repository does not change the exit code, because it may belong to another cluster. */
    private List<BackupGap> backupGaps() {
        Optional<BackupGapReader> reader = Optional.ofNullable(status.clusterId())
                .or(invocation::pinnedCluster)
                .map(cluster -> new BackupGapReader(invocation, cluster));
        List<BackupGap> found = new ArrayList<>();
        for (NamedRepository repository : invocation.contextStore().repositories()) {
            try {
                found.addAll(reader.orElseThrow(() -> new IOException("no node reported the cluster ID"))
                        .read(repository));
            } catch (IOException e) {
                toleratedGaps.add(
                        new TimelineGap("repository " + repository.name(), "recovery window", e.getMessage()));
            }
        }
        return found;
    }

    private List<FiredAlert> alerts(PrometheusEndpoint server) {
        try (PrometheusClient client = PrometheusOptions.client(server, invocation)) {
            return PrometheusAlertReader.of(client, invocation.context().name(), status, timeRange);
        } catch (CtlException | IOException e) {
            if (e instanceof CtlException error && error.exitCode() == ExitCode.USAGE) {
                throw error;
            }
            gaps.add(new TimelineGap(
                    "prometheus", "alerts", e instanceof IOException file ? ErrorMessages.of(file) : e.getMessage()));
            return List.of();
        }
    }
}
