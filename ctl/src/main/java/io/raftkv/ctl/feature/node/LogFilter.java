package io.raftkv.ctl.feature.node;

import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.host.LogQuery;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/** Selects log lines by query and minimum level. The line limit counts only matching lines. */
record LogFilter(LogQuery query, LogFilterLevel level) {
    /** The factor by which a read is enlarged if too few lines matched. */
    private static final int GROWTH_FACTOR = 8;

    /**
     * Returns whether to show the line. Lines without a level are always shown, because they may be the only evidence
     * of a crash.
     */
    private boolean includes(String line) {
        return LogFilterLevel.ofLine(line)
                .map(lineLevel -> lineLevel.compareTo(level) <= 0)
                .orElse(true);
    }

    /** @param lines receives each line, oldest first */
    void read(HostService service, Consumer<String> lines) {
        if (query.follow() || query.linesMax() >= LogQuery.ALL) {
            service.log(query, line -> {
                if (includes(line)) {
                    lines.accept(line);
                }
            });
            return;
        }
        // The log source applies its line limit from the end of the log, not from --until.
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
