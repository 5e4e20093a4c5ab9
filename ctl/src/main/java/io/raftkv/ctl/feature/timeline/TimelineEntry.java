package io.raftkv.ctl.feature.timeline;

import io.raftkv.ctl.base.output.TimeRange;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Locale;

/**
 * One line of a timeline.
 *
 * @param until equal to {@code time} for a moment; {@code null} for what is not known to have ended
 * @param grain how exact the times are: zero, or the minute or hour in which something was counted
 * @param node that it is about; {@code null} for the whole cluster
 * @param gist the text without its particulars: what repeats of it have in common
 * @param amount of requests or keys, where it is about those; else 0
 * @param count how many entries it stands for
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
        int count) {
    /** What was counted in a minute comes after the events of that minute, which may have caused it. */
    static final Comparator<TimelineEntry> ORDER = Comparator.comparing(
                    (TimelineEntry entry) -> entry.time.plus(entry.grain))
            .thenComparing(TimelineEntry::kind);

    static TimelineEntry at(
            Instant time,
            TimelineCategory timelineCategory,
            TimelineSeverity timelineSeverity,
            String node,
            String gist) {
        return new TimelineEntry(time, time, Duration.ZERO, timelineCategory, timelineSeverity, node, gist, gist, 0, 1);
    }

    TimelineEntry withEnd(Instant end) {
        return new TimelineEntry(time, end, grain, kind, weight, node, text, gist, amount, count);
    }

    TimelineEntry withText(String newText) {
        return new TimelineEntry(time, until, grain, kind, weight, node, newText, gist, amount, count);
    }

    TimelineEntry append(String details) {
        return withText(text + details);
    }

    TimelineEntry withAmount(long newAmount, Duration step) {
        return new TimelineEntry(time, until, step, kind, weight, node, text, gist, newAmount, count);
    }

    boolean overlaps(TimeRange timeRange) {
        return timeRange.contains(time)
                || (time.isBefore(timeRange.since()) && (until == null || until.isAfter(timeRange.since())));
    }

    /** {@code 1 key}, {@code 1,200 keys}. */
    static String pluralize(long number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }
}
