package io.raftkv.ctl.feature.timeline;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.service.history.Departure;
import io.raftkv.ctl.service.history.NodeHistory;
import io.raftkv.ctl.service.history.RecordedCorruption;
import io.raftkv.ctl.service.history.RecordedProblem;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A node's {@link HistoryEvent}, with its time adjusted to the local clock. */
record NodeEvent(Instant time, String node, String code, Map<String, String> details) {
    /** The code of a {@link Departure}, which the other members record. The node's open periods end there. */
    static final String DEPARTED = "DEPARTED";

    static NodeEvent of(Departure departure) {
        return new NodeEvent(
                departure.time(), departure.node(), DEPARTED, Map.of("removed", String.valueOf(departure.removed())));
    }

    /** Returns the events from all histories, oldest first. */
    static List<NodeEvent> of(List<NodeHistory> histories) {
        return histories.stream()
                .flatMap(history -> history.events().stream()
                        .map(event -> new NodeEvent(
                                event.time().minus(history.clockAhead()), history.id(), event.code(), event.details())))
                .sorted(Comparator.comparing(NodeEvent::time))
                .toList();
    }

    boolean is(String other) {
        return code.equals(other);
    }

    boolean endsProcess() {
        return is(HistoryEvent.STOPPED) || is(HistoryEvent.FAILED) || is(HistoryEvent.VANISHED);
    }

    Optional<String> detail(String name) {
        return Optional.ofNullable(details.get(name));
    }

    HistoryEvent toHistoryEvent() {
        return new HistoryEvent(time.toEpochMilli(), code, details);
    }

    RecordedProblem problem() {
        return new RecordedProblem(details);
    }

    /** Returns whether the node learned of its own removal, or another member recorded that removal. */
    boolean isRemoval() {
        return is(DEPARTED)
                ? Boolean.parseBoolean(details.get("removed"))
                : is(HistoryEvent.FENCED) && problem().isRemoval();
    }

    String member() {
        return detail("member").orElse("a member");
    }

    /** Converts this event to a standalone timeline entry. */
    TimelineEntry entry() {
        if (is(HistoryEvent.PROBLEM_BEGAN)) {
            return TimelineEntry.at(
                            time,
                            TimelineCategory.NODE,
                            problem().disablesNode() ? TimelineSeverity.FAILURE : TimelineSeverity.WARNING,
                            problem().isAboutBackup() ? null : node,
                            problem().describe(node))
                    .append(formatDetail(": %s", "error"));
        }
        if (is(HistoryEvent.REVISIONS_ERASED)) {
            return historyLossEntry();
        }
        if (isRemoval()) {
            return TimelineEntry.at(
                    time,
                    TimelineCategory.NODE,
                    TimelineSeverity.NOTICE,
                    node,
                    node + " learned that it had been removed");
        }
        TimelineCategory timelineCategory = is(HistoryEvent.LEADER_WON) || is(HistoryEvent.LEADER_LOST)
                ? TimelineCategory.LEADER
                : TimelineCategory.NODE;
        return TimelineEntry.at(time, timelineCategory, severity(), node, node + " " + summary())
                .append(describeDetails());
    }

    private TimelineEntry historyLossEntry() {
        String cause = detail("cause").orElse("unknown cause");
        String reason = switch (cause) {
            case "LARGE_WRITE" -> "one transaction overwrote or deleted more than 16 MiB";
            case "LARGE_SESSION" -> "a session or etcd lease ended with more than 16 MiB of keys";
            case "LOW_DISK" -> member() + " was low on disk space";
            case "COMPACTION" -> member() + " was compacted";
            case "NEW_EPOCH" -> "a new epoch began";
            case "REVISION_RAISED" -> "the revision was raised with --revision-above";
            default -> cause;
        };
        boolean requested =
                List.of("COMPACTION", "NEW_EPOCH", "REVISION_RAISED").contains(cause);
        return TimelineEntry.at(
                time,
                TimelineCategory.NODE,
                requested ? TimelineSeverity.NOTICE : TimelineSeverity.WARNING,
                null,
                "the revision history was erased on all nodes: " + reason);
    }

    /** Returns the caveat to append when this event is the only evidence for an entry's time. */
    String timeCaveat() {
        return is(HistoryEvent.VANISHED) ? ", up to a minute after this time" : "";
    }

    private TimelineSeverity severity() {
        return switch (code) {
            case HistoryEvent.STARTED,
                    HistoryEvent.STOPPED,
                    HistoryEvent.LEADER_WON,
                    HistoryEvent.MEMBER_BACK,
                    HistoryEvent.DISK_SPACE_RECOVERED,
                    HistoryEvent.MEMBER_REMOVED,
                    HistoryEvent.LEADER_FOUND,
                    HistoryEvent.FSYNC_NORMAL,
                    HistoryEvent.PROBLEM_ENDED,
                    HistoryEvent.SNAPSHOT_INSTALLED -> TimelineSeverity.NOTICE;
            case HistoryEvent.FAILED,
                    HistoryEvent.VANISHED,
                    HistoryEvent.NOT_STARTED,
                    HistoryEvent.DISK_SPACE_LOW,
                    HistoryEvent.FILES_GONE,
                    HistoryEvent.DATA_DIFFERS,
                    HistoryEvent.FENCED -> TimelineSeverity.FAILURE;
            default -> TimelineSeverity.WARNING;
        };
    }

    private String summary() {
        return switch (code) {
            case HistoryEvent.STARTED -> "started";
            case HistoryEvent.STOPPED -> "was stopped";
            case HistoryEvent.FAILED ->
                RecordedCorruption.isShownBy(toHistoryEvent()) ? RecordedCorruption.SUMMARY : "failed";
            case HistoryEvent.VANISHED -> "true".equals(details.get("rebooted")) ? "went down with its host" : "died";
            case HistoryEvent.NOT_STARTED -> "could not start";
            case HistoryEvent.LEADER_WON -> "became leader";
            case HistoryEvent.LEADER_LOST -> "lost leadership";
            case HistoryEvent.MEMBER_SILENT -> "got no response from " + member();
            case HistoryEvent.MEMBER_BACK -> "regained contact with " + member();
            case HistoryEvent.DISK_SPACE_LOW -> "ran out of disk space";
            case HistoryEvent.DISK_SPACE_RECOVERED -> "had enough disk space again";
            case HistoryEvent.SNAPSHOT_FAILED -> "could not take a snapshot";
            case HistoryEvent.SNAPSHOT_DAMAGED -> "detected that its latest snapshot is corrupt";
            case HistoryEvent.SNAPSHOT_INSTALLED -> "caught up with a snapshot from the leader";
            case HistoryEvent.FILES_GONE -> "lost files from its data directory";
            case HistoryEvent.DATA_DIFFERS -> "detected replica divergence";
            case HistoryEvent.FENCED -> "was fenced";
            case HistoryEvent.MEMBER_REMOVED -> "recorded the removal of " + member();
            case HistoryEvent.NO_LEADER -> "had no leader";
            case HistoryEvent.LEADER_FOUND -> "had a leader again";
            case HistoryEvent.FSYNC_SLOW -> "had a slow disk";
            case HistoryEvent.FSYNC_NORMAL -> "had normal fsync latency again";
            case HistoryEvent.PROBLEM_ENDED -> "no longer reported " + problem().code();
            default -> "reported " + code;
        };
    }

    private String describeDetails() {
        return switch (code) {
            case HistoryEvent.STARTED -> formatDetail(" with version %s", "version");
            case HistoryEvent.FAILED, HistoryEvent.NOT_STARTED ->
                formatDetail(": %s", "reason") + formatDetail(" (exit %s)", "exit_code");
            case HistoryEvent.VANISHED -> "true".equals(details.get("rebooted")) ? "" : " (killed or crashed)";
            case HistoryEvent.LEADER_WON, HistoryEvent.LEADER_LOST -> formatDetail(" (term %s)", "term");
            case HistoryEvent.STOPPED -> formatDetail(" during '%s'", "operation");
            case HistoryEvent.PROBLEM_ENDED,
                    HistoryEvent.MEMBER_SILENT,
                    HistoryEvent.MEMBER_BACK,
                    HistoryEvent.FILES_GONE,
                    HistoryEvent.MEMBER_REMOVED,
                    HistoryEvent.DATA_DIFFERS -> "";
            case HistoryEvent.NO_LEADER ->
                detail("silent")
                        .filter(ids -> ids.contains(","))
                        .map(ids -> " and no contact with "
                                + ids.substring(0, ids.lastIndexOf(',')).replace(",", ", "))
                        .orElse("");
            case HistoryEvent.FSYNC_SLOW -> formatDetail(": most WAL fsyncs took over %s ms", "threshold_ms");
            case HistoryEvent.DISK_SPACE_LOW, HistoryEvent.DISK_SPACE_RECOVERED ->
                formatSize(": %s free", "free_bytes") + formatSize(", below the reserve of %s", "reserve_bytes");
            case HistoryEvent.FENCED -> formatDetail(": %s", "problem");
            default -> details.isEmpty() ? "" : " " + new TreeMap<>(details);
        };
    }

    private String formatDetail(String template, String name) {
        return details.containsKey(name)
                ? template.replace("%s", toHistoryEvent().displayText(name))
                : "";
    }

    private String formatSize(String template, String name) {
        return detail(name)
                .filter(bytes -> bytes.matches("\\d{1,18}"))
                .map(bytes -> template.replace("%s", HumanSize.format(Long.parseLong(bytes))))
                .orElse("");
    }
}
