package io.raftkv.ctl.feature.node;

import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.host.LogQuery;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/** The lines of a log that somebody wants: those of a query, from a level on. The limit counts only what is shown. */
record LogFilter(LogQuery query, LogFilterLevel level) {
    /** By this factor more lines are read if too few of them had the level. */
    private static final int GROWTH_FACTOR = 8;

    /** A line without a level is always shown: it may be the only one that tells of a crash. */
    private boolean includes(String line) {
        return LogFilterLevel.ofLine(line)
                .map(lineLevel -> lineLevel.compareTo(level) <= 0)
                .orElse(true);
    }

    /** @param lines hears each line, oldest first */
    void read(HostService service, Consumer<String> lines) {
        if (query.follow() || query.linesMax() >= LogQuery.ALL) {
            service.log(query, line -> {
                if (includes(line)) {
                    lines.accept(line);
                }
            });
            return;
        }
        // A log counts its newest lines from its end, not from --until.
        int requested = query.until().isPresent() ? LogQuery.ALL : query.linesMax();
        while (true) {
            Deque<String> newest = new ArrayDeque<>();
            int[] read = {0};
            service.log(new LogQuery(query.since(), query.until(), requested, false), line -> {
                read[0]++;
                if (includes(line) && newest.add(line) && newest.size() > query.linesMax()) {
                    newest.remove();
                }
            });
            if (newest.size() == query.linesMax() || read[0] < requested || requested == LogQuery.ALL) {
                newest.forEach(lines);
                return;
            }
            requested = Math.min(LogQuery.ALL, requested * GROWTH_FACTOR);
        }
    }
}
