package io.raftkv.ctl.feature.timeline;

import io.raftkv.ctl.base.output.TimeRange;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Locale;

/**
 * One entry in a timeline.
 *
 * @param until the end time, which equals {@code time} for an instantaneous event, or {@code null} if no end is known
 * @param grain the time resolution: zero, or the minute or hour over which something was counted
 * @param node the node concerned, or {@code null} for the whole cluster
 * @param gist the text without details, which repeated entries share, or {@code null} if the entry is never merged
 * @param amount the number of requests or keys, or 0 if not applicable
 * @param count the number of entries that this entry represents
 * @param lacksOutcome whether the entry is an operation whose outcome is unknown
 */
record TimelineEntry(
        Instant time,
        Instant until,
        Duration grain,
        TimelineCategory kind,
        TimelineSeverity weight,
        String node,
        String text,
        String gist,
        long amount,
        int count,
        boolean lacksOutcome) {
    static final Comparator<TimelineEntry> ORDER =
            Comparator.comparing(TimelineEntry::time).thenComparing(TimelineEntry::kind);

    static TimelineEntry at(
            Instant time,
            TimelineCategory timelineCategory,
            TimelineSeverity timelineSeverity,
            String node,
            String gist) {
        return new TimelineEntry(
                time, time, Duration.ZERO, timelineCategory, timelineSeverity, node, gist, gist, 0, 1, false);
    }

    static TimelineEntry action(Instant time, TimelineSeverity severity, String gist) {
        return at(time, TimelineCategory.ACTION, severity, null, gist);
    }

    static TimelineEntry clusterOutage(Instant since, String gist) {
        return at(since, TimelineCategory.LEADER, TimelineSeverity.FAILURE, null, gist);
    }

    TimelineEntry withEnd(Instant end) {
        return new TimelineEntry(time, end, grain, kind, weight, node, text, gist, amount, count, lacksOutcome);
    }

    TimelineEntry withText(String newText) {
        return new TimelineEntry(time, until, grain, kind, weight, node, newText, gist, amount, count, lacksOutcome);
    }

    TimelineEntry append(String details) {
        return withText(text + details);
    }

    TimelineEntry withAmount(long newAmount, Duration step) {
        return new TimelineEntry(time, until, step, kind, weight, node, text, gist, newAmount, count, lacksOutcome);
    }

    TimelineEntry withCount(int newCount) {
        return new TimelineEntry(time, until, grain, kind, weight, node, text, gist, amount, newCount, lacksOutcome);
    }

    TimelineEntry unmergeable() {
        return new TimelineEntry(time, until, grain, kind, weight, node, text, null, amount, count, lacksOutcome);
    }

    TimelineEntry withoutOutcome() {
        return new TimelineEntry(time, until, grain, kind, weight, node, text, null, amount, count, true);
    }

    boolean overlaps(TimeRange timeRange) {
        return timeRange.contains(time)
                || (time.isBefore(timeRange.since()) && (until == null || until.isAfter(timeRange.since())));
    }

    /** Formats a count with its noun, such as {@code 1 key} or {@code 1,200 keys}. */
    static String pluralize(long number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }
}
