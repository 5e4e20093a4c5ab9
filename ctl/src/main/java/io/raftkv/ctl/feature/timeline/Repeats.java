package io.raftkv.ctl.feature.timeline;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Tells once what happened again and again. The longer a story is, the further apart its repeats may lie. */
final class Repeats {
    /** With the title and the notes, that fits on a screen. */
    private static final int LINES_WANTED = 32;

    private static final Duration PAUSE_MIN = Duration.ofMinutes(5);

    /** Up to three are worth their own lines, unless they are routine. */
    private static final int REPEATS_MIN = 4;

    private Repeats() {}

    /** @param size the number of digits of its amount: a large deletion is no repeat of many small ones */
    private record Likeness(String gist, TimelineSeverity weight, int size) {
        static Likeness of(Entry entry) {
            boolean routine = entry.weight() == TimelineSeverity.ROUTINE;
            return new Likeness(
                    entry.gist(),
                    entry.weight(),
                    routine ? 0 : Long.toString(entry.amount()).length());
        }
    }

    /** @param entries in their order */
    static List<Entry> fold(List<Entry> entries, Duration stretch) {
        Duration pause = PAUSE_MIN;
        List<Entry> folded = within(entries, pause);
        while (folded.size() > LINES_WANTED && pause.compareTo(stretch) < 0) {
            pause = pause.multipliedBy(2);
            folded = within(entries, pause);
        }
        return folded;
    }

    private static List<Entry> within(List<Entry> entries, Duration pause) {
        List<List<Entry>> groups = new ArrayList<>();
        Map<Likeness, List<Entry>> open = new HashMap<>();
        for (Entry entry : entries) {
            List<Entry> group = open.get(Likeness.of(entry));
            if (group == null || !repeats(group.get(group.size() - 1), entry, pause)) {
                group = new ArrayList<>();
                groups.add(group);
                open.put(Likeness.of(entry), group);
            }
            group.add(entry);
        }
        List<Entry> folded = new ArrayList<>();
        for (List<Entry> group : groups) {
            int least = group.get(0).weight() == TimelineSeverity.ROUTINE ? 2 : REPEATS_MIN;
            folded.addAll(group.size() < least ? group : List.of(asOne(group)));
        }
        folded.sort(Entry.ORDER);
        return folded;
    }

    /** What still goes on keeps its own line. */
    private static boolean repeats(Entry earlier, Entry later, Duration pause) {
        return earlier.until() != null
                && later.until() != null
                && (later.weight() == TimelineSeverity.ROUTINE
                        || !later.time().isAfter(earlier.until().plus(pause)));
    }

    private static Entry asOne(List<Entry> group) {
        Entry first = group.get(0);
        Entry last = group.get(group.size() - 1);
        Instant until =
                group.stream().map(Entry::until).max(Comparator.naturalOrder()).orElseThrow();
        long amount = group.stream().mapToLong(Entry::amount).sum();
        String text = first.gist() + ", " + Entry.many(group.size(), "time");
        if (amount > group.size()) {
            text += " (" + Entry.many(amount, first.kind() == TimelineCategory.DELETION ? "key" : "request")
                    + " in total)";
        } else if (first.weight() != TimelineSeverity.ROUTINE && !last.text().equals(last.gist())) {
            text += "; most recent: " + last.text();
        }
        boolean oneNode = group.stream().map(Entry::node).distinct().count() == 1;
        return new Entry(
                first.time(),
                until,
                first.grain(),
                first.kind(),
                first.weight(),
                oneNode ? first.node() : null,
                text,
                first.gist(),
                amount,
                group.size());
    }
}
