package io.raftkv.ctl.feature.timeline;

import io.raftkv.ctl.base.output.Stretch;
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
record Entry(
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
    static final Comparator<Entry> ORDER =
            Comparator.comparing((Entry entry) -> entry.time.plus(entry.grain)).thenComparing(Entry::kind);

    static Entry at(Instant time, TimelineCategory kind, TimelineSeverity weight, String node, String gist) {
        return new Entry(time, time, Duration.ZERO, kind, weight, node, gist, gist, 0, 1);
    }

    Entry lasting(Instant end) {
        return new Entry(time, end, grain, kind, weight, node, text, gist, amount, count);
    }

    Entry saying(String words) {
        return new Entry(time, until, grain, kind, weight, node, words, gist, amount, count);
    }

    Entry adding(String particulars) {
        return saying(text + particulars);
    }

    Entry counted(long howMany, Duration step) {
        return new Entry(time, until, step, kind, weight, node, text, gist, howMany, count);
    }

    boolean touches(Stretch stretch) {
        return stretch.contains(time)
                || (time.isBefore(stretch.since()) && (until == null || until.isAfter(stretch.since())));
    }

    /** {@code 1 key}, {@code 1,200 keys}. */
    static String many(long number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }
}
