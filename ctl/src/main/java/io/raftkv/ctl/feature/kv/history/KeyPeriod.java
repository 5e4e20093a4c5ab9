package io.raftkv.ctl.feature.kv.history;

import io.raftkv.ctl.service.keys.KeyPair;
import io.raftkv.ctl.service.keys.KeySelection;
import io.raftkv.ctl.service.keys.KeyState;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The states at both ends of a period.
 *
 * @param start the last entry before the period
 * @param end the period's last entry, whose timestamp is 0 if it is unknown
 */
record KeyPeriod(KeyHistoryPosition start, KeyHistoryPosition end, KeyState before, KeyState after) {
    long firstIndex() {
        return start.index() + 1;
    }

    /**
     * Visits the selected keys that differ between the two states, in order.
     *
     * @param progress receives the number of compared keys, and throws to stop
     * @return the number of selected keys that exist in either state
     */
    long compare(KeySelection selection, LongConsumer progress, Consumer<KeyPair> differences) {
        long[] compared = {0};
        return KeyPair.join(selection.scan(before), selection.scan(after), pair -> {
            progress.accept(++compared[0]);
            if (pair.difference().isPresent()) {
                differences.accept(pair);
            }
        });
    }

    String describe() {
        if (start.epoch() != end.epoch()) {
            return "from index " + firstIndex() + " of epoch " + start.epoch() + " to index " + end.index()
                    + " of epoch " + end.epoch() + ", across a restore or recovery";
        }
        return start.index() == end.index()
                ? "in a period without log entries, after index " + end.index()
                : "from index " + firstIndex() + " to index " + end.index()
                        + (end.stampMillis() == 0 ? "" : " (" + Instant.ofEpochMilli(end.stampMillis()) + ")");
    }
}
