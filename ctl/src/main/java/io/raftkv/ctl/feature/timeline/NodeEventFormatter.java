package io.raftkv.ctl.feature.timeline;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.service.history.NodeEvent;
import io.raftkv.ctl.service.history.PlacementEventText;
import io.raftkv.ctl.service.history.RecordedCorruption;
import java.util.List;
import java.util.TreeMap;

/** Describes a single event for the timeline. */
record NodeEventFormatter(NodeEvent event) {
    /** Converts the event to a standalone timeline entry. */
    TimelineEntry entry() {
        if (event.is(HistoryEvent.PROBLEM_BEGAN)) {
            return nodeEntry(
                            event.problem().disablesNode() ? TimelineSeverity.FAILURE : TimelineSeverity.WARNING,
                            event.problem().isAboutBackup() ? null : event.node(),
                            event.problem().describe(event.node()))
                    .append(formatDetail(": %s", "error"));
        }
        if (event.is(HistoryEvent.REVISIONS_ERASED)) {
            return historyLossEntry();
        }
        if (event.isRemoval()) {
            return nodeEntry(TimelineSeverity.NOTICE, event.node(), event.node() + " learned that it had been removed");
        }
        TimelineCategory timelineCategory = event.is(HistoryEvent.LEADER_WON)
                        || event.is(HistoryEvent.LEADER_LOST)
                        || event.is(HistoryEvent.LEADERSHIP_RETURNED)
                ? TimelineCategory.LEADER
                : TimelineCategory.NODE;
        return TimelineEntry.at(
                        event.time(), timelineCategory, severity(), event.node(), event.node() + " " + summary())
                .append(describeDetails());
    }

    private TimelineEntry nodeEntry(TimelineSeverity severity, String node, String gist) {
        return TimelineEntry.at(event.time(), TimelineCategory.NODE, severity, node, gist);
    }

    private TimelineEntry historyLossEntry() {
        String cause = event.detail("cause").orElse("unknown cause");
        String reason = switch (cause) {
            case "LARGE_WRITE" -> "one transaction overwrote or deleted more than 16 MiB";
            case "LARGE_SESSION" -> "a session or etcd lease ended with more than 16 MiB of keys";
            case "LOW_DISK" -> event.member() + " was low on disk space";
            case "COMPACTION" -> event.member() + " was compacted";
            case "CLOCK" -> "the leader's clock was behind the time of the changes";
            case "NEW_EPOCH" -> "a new epoch began";
            case "REVISION_RAISED" -> "the revision was raised with --revision-above";
            default -> cause;
        };
        boolean requested =
                List.of("COMPACTION", "NEW_EPOCH", "REVISION_RAISED").contains(cause);
        return nodeEntry(
                requested ? TimelineSeverity.NOTICE : TimelineSeverity.WARNING,
                null,
                "the revision history was erased on all nodes: " + reason);
    }

    /** Returns the caveat to append when the event is the only evidence for an entry's time. */
    String timeCaveat() {
        return event.is(HistoryEvent.VANISHED) ? ", up to a minute after this time" : "";
    }

    private TimelineSeverity severity() {
        return switch (event.code()) {
            case HistoryEvent.STARTED,
                    HistoryEvent.STOPPED,
                    HistoryEvent.LEADER_WON,
                    HistoryEvent.LEADERSHIP_RETURNED,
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
        return switch (event.code()) {
            case HistoryEvent.STARTED -> "started";
            case HistoryEvent.STOPPED -> "was stopped";
            case HistoryEvent.FAILED ->
                RecordedCorruption.isShownBy(event.toHistoryEvent()) ? RecordedCorruption.SUMMARY : "failed";
            case HistoryEvent.VANISHED ->
                event.isInferred()
                        ? "stopped responding"
                        : "true".equals(event.details().get("rebooted")) ? "went down with its host" : "died";
            case HistoryEvent.NOT_STARTED -> "could not start";
            case HistoryEvent.LEADER_WON -> "became leader";
            case HistoryEvent.LEADER_LOST -> "lost leadership";
            case HistoryEvent.MEMBER_SILENT -> "got no response from " + event.member();
            case HistoryEvent.MEMBER_BACK -> "regained contact with " + event.member();
            case HistoryEvent.DISK_SPACE_LOW -> "ran out of disk space";
            case HistoryEvent.DISK_SPACE_RECOVERED -> "had enough disk space again";
            case HistoryEvent.SNAPSHOT_FAILED -> "could not take a snapshot";
            case HistoryEvent.SNAPSHOT_DAMAGED -> "detected that its latest snapshot is corrupt";
            case HistoryEvent.SNAPSHOT_INSTALLED -> "caught up with a snapshot from the leader";
            case HistoryEvent.FILES_GONE -> "lost files from its data directory";
            case HistoryEvent.DATA_DIFFERS -> "detected replica divergence";
            case HistoryEvent.FENCED -> "was fenced";
            case HistoryEvent.MEMBER_REMOVED -> "recorded the removal of " + event.member();
            case HistoryEvent.VOTER_SWAPPED, HistoryEvent.SWAP_CANCELED, HistoryEvent.LEADERSHIP_RETURNED ->
                PlacementEventText.of(event.toHistoryEvent());
            case HistoryEvent.NO_LEADER -> "had no leader";
            case HistoryEvent.LEADER_FOUND -> "had a leader again";
            case HistoryEvent.FSYNC_SLOW -> "had a slow disk";
            case HistoryEvent.FSYNC_NORMAL -> "had normal fsync latency again";
            case HistoryEvent.PROBLEM_ENDED ->
                "no longer reported " + event.problem().code();
            default -> "reported " + event.code();
        };
    }

    private String describeDetails() {
        return switch (event.code()) {
            case HistoryEvent.STARTED -> formatDetail(" with version %s", "version");
            case HistoryEvent.FAILED, HistoryEvent.NOT_STARTED ->
                formatDetail(": %s", "reason") + formatDetail(" (exit %s)", "exit_code");
            case HistoryEvent.VANISHED ->
                event.isInferred() || "true".equals(event.details().get("rebooted")) ? "" : " (killed or crashed)";
            case HistoryEvent.LEADER_WON, HistoryEvent.LEADER_LOST -> formatDetail(" (term %s)", "term");
            case HistoryEvent.STOPPED -> formatDetail(" during '%s'", "operation");
            case HistoryEvent.PROBLEM_ENDED,
                    HistoryEvent.MEMBER_SILENT,
                    HistoryEvent.MEMBER_BACK,
                    HistoryEvent.FILES_GONE,
                    HistoryEvent.MEMBER_REMOVED,
                    HistoryEvent.VOTER_SWAPPED,
                    HistoryEvent.SWAP_CANCELED,
                    HistoryEvent.LEADERSHIP_RETURNED,
                    HistoryEvent.DATA_DIFFERS -> "";
            case HistoryEvent.NO_LEADER ->
                event.detail("silent")
                        .filter(ids -> ids.contains(","))
                        .map(ids -> " and no contact with "
                                + ids.substring(0, ids.lastIndexOf(',')).replace(",", ", "))
                        .orElse("");
            case HistoryEvent.FSYNC_SLOW -> formatDetail(": most WAL fsyncs took over %s ms", "threshold_ms");
            case HistoryEvent.DISK_SPACE_LOW, HistoryEvent.DISK_SPACE_RECOVERED ->
                formatSize(": %s free", "free_bytes") + formatSize(", below the reserve of %s", "reserve_bytes");
            case HistoryEvent.FENCED ->
                formatDetail(": %s", "problem") + event.problem().describeHigherEpoch();
            default -> event.details().isEmpty() ? "" : " " + new TreeMap<>(event.details());
        };
    }

    private String formatDetail(String template, String name) {
        return event.details().containsKey(name)
                ? template.replace("%s", event.toHistoryEvent().displayText(name))
                : "";
    }

    private String formatSize(String template, String name) {
        return event.detail(name)
                .filter(bytes -> bytes.matches("\\d{1,18}"))
                .map(bytes -> template.replace("%s", HumanSize.format(Long.parseLong(bytes))))
                .orElse("");
    }
}
