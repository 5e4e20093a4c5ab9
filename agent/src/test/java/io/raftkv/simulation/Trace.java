package io.raftkv.simulation;

import java.util.ArrayDeque;
import java.util.Deque;

/** Records a run as a digest of all events and the text of the most recent events. */
final class Trace {
    private static final int LINES_KEPT = Integer.getInteger("raftkv.simulation.lines", 60);
    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private final Deque<String> lines = new ArrayDeque<>();
    private long digest = FNV_OFFSET;
    private long events;

    void recordEvent(String event) {
        for (int i = 0; i < event.length(); i++) {
            digest = (digest ^ event.charAt(i)) * FNV_PRIME;
        }
        events++;
        lines.add(events + " " + event);
        if (lines.size() > LINES_KEPT) {
            lines.poll();
        }
    }

    long digest() {
        return digest;
    }

    long events() {
        return events;
    }

    /** Returns the most recent events, oldest first. */
    String tail() {
        return String.join("\n", lines);
    }
}
