package io.raftkv.ctl.service.history;

import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.event.EventLogGap;
import io.raftkv.api.event.EventLogResponse;
import io.raftkv.api.event.EventRecord;
import io.raftkv.api.history.HistoryEvent;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.cluster.AgentClientProvider;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.TimeRange;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The replicated event log, which also covers nodes that are down or gone.
 *
 * @param records the records, oldest first
 * @param limits the periods in which a size or rate limit was reached
 * @param failure the reason that no node returned the event log
 */
public record ClusterEventLog(List<EventRecord> records, List<EventLogGap> limits, Optional<String> failure) {
    public static final ClusterEventLog EMPTY = new ClusterEventLog(List.of(), List.of(), Optional.empty());

    public static ClusterEventLog read(AgentClientProvider agents, ClusterStatus status, Instant since) {
        return merge(Parallel.map(
                status.nodes().stream()
                        .filter(node -> node.isUp() && node.http() != null && !node.isStandalone())
                        .toList(),
                node -> read(agents.agentOf(status, node), since)));
    }

    public static ClusterEventLog read(AgentClient agent, Instant since) {
        try {
            EventLogResponse response = agent.events(since);
            return new ClusterEventLog(response.records(), response.gaps(), Optional.empty());
        } catch (CtlException e) {
            return new ClusterEventLog(List.of(), List.of(), Optional.of(e.getMessage()));
        }
    }

    /** Merges the nodes' replicas, because each node may lag or have records that it has not yet replicated. */
    public static ClusterEventLog merge(List<ClusterEventLog> replicas) {
        return new ClusterEventLog(
                replicas.stream()
                        .flatMap(replica -> replica.records.stream())
                        .distinct()
                        .sorted(Comparator.comparing(EventRecord::time))
                        .toList(),
                replicas.stream()
                        .flatMap(replica -> replica.limits.stream())
                        .distinct()
                        .toList(),
                replicas.stream().anyMatch(replica -> replica.failure.isEmpty())
                        ? Optional.empty()
                        : replicas.stream().findFirst().flatMap(ClusterEventLog::failure));
    }

    /** Returns the given entries from the nodes' own audit logs, and the replicated entries of the same period. */
    public List<AuditEntry> addRequestsTo(List<AuditEntry> local, TimeRange period) {
        return Stream.concat(
                        local.stream(),
                        records.stream()
                                .filter(record -> record.request() != null && period.contains(record.time()))
                                .map(EventRecord::request))
                .distinct()
                .toList();
    }

    /** Returns the members' histories with their replicated events, followed by the histories of former members. */
    public List<NodeHistory> addEventsTo(List<NodeHistory> members) {
        return withAllEvents(members).stream()
                .map(NodeHistory::withoutFutureEvents)
                .toList();
    }

    /** Returns the nodes that have events dated in the future, which {@link #addEventsTo} omits. */
    public List<String> nodesWithFutureEvents(List<NodeHistory> members) {
        return withAllEvents(members).stream()
                .filter(history -> !history.equals(history.withoutFutureEvents()))
                .map(NodeHistory::id)
                .toList();
    }

    private List<NodeHistory> withAllEvents(List<NodeHistory> members) {
        Map<String, List<HistoryEvent>> eventsByNode = new TreeMap<>();
        for (EventRecord record : records) {
            eventOf(record)
                    .ifPresent(event -> eventsByNode
                            .computeIfAbsent(record.node(), node -> new ArrayList<>())
                            .add(event));
        }
        List<NodeHistory> all = new ArrayList<>();
        for (NodeHistory member : members) {
            all.add(member.plusEvents(Objects.requireNonNullElse(eventsByNode.remove(member.id()), List.of())));
        }
        eventsByNode.forEach((id, events) -> all.add(NodeHistory.of(id, List.of(), events)));
        return all;
    }

    /** A removal request also counts as an event, because the members miss a node that is added again within a second. */
    private static Optional<HistoryEvent> eventOf(EventRecord record) {
        return Optional.ofNullable(record.event())
                .or(() -> Optional.of(record.request())
                        .filter(request -> request.action().equals("POST /cluster/remove") && request.code() == null)
                        .map(AuditEntry::target)
                        .map(target -> target.get("node_id"))
                        .map(member -> HistoryEvent.of(record.time(), HistoryEvent.MEMBER_REMOVED, "member", member)));
    }

    /** Describes the parts of a period for which records may be missing, because of a limit or a restore. */
    public List<String> describeGaps(TimeRange period, ZoneId zone) {
        DateTimeFormatter format =
                DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT).withZone(zone);
        return Stream.concat(
                        limits.stream(),
                        ClusterRebuild.of(addEventsTo(List.of())).stream().flatMap(rebuild -> rebuild.gap().stream()))
                .filter(gap -> Instant.ofEpochMilli(gap.untilMillis()).isAfter(period.since())
                        && Instant.ofEpochMilli(gap.sinceMillis()).isBefore(period.until()))
                .map(gap -> (gap.sinceMillis() == 0
                                ? "before "
                                : "from " + format.format(Instant.ofEpochMilli(gap.sinceMillis())) + " to ")
                        + format.format(Instant.ofEpochMilli(gap.untilMillis())) + ", records may be missing because "
                        + gap.reason())
                .toList();
    }
}
