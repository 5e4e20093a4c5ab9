package io.raftkv.ctl.feature.kv;

import io.raftkv.ctl.feature.kv.KeyHistoryBuffer.KeyEvent;
import java.time.Duration;
import java.time.Instant;

/**
 * A series of deletions, or of overwrites, without a long pause.
 *
 * @param point the entry before the first change
 * @param before a time just before the first change
 * @param severalKeys whether the changes affected more than one key
 * @param rewritten whether keys were written between the deletions, so that no single time has all deleted values
 */
record ChangeBurst(
        UndoPoint point, Instant before, KeyEvent last, long changes, boolean severalKeys, boolean rewritten) {
    static final Duration PAUSE_MAX = Duration.ofSeconds(10);

    static ChangeBurst of(KeyEvent event, UndoPoint point) {
        return new ChangeBurst(point, timeBefore(event), event, 1, false, false);
    }

    private static Instant timeBefore(KeyEvent event) {
        return event.time() == null
                ? Instant.parse(event.notBefore())
                : Instant.parse(event.time()).minusMillis(1);
    }

    /**
     * Returns this burst extended by a single change, or only that change if it follows a pause or a clock's
     * correction.
     */
    ChangeBurst followedBy(ChangeBurst change, boolean afterWrite) {
        KeyEvent event = change.last();
        return change.before().isAfter(end().plus(PAUSE_MAX)) || change.end().isBefore(end().minus(PAUSE_MAX))
                ? change
                : new ChangeBurst(
                        point,
                        before,
                        event,
                        changes + 1,
                        severalKeys || !event.key().equals(last.key()),
                        rewritten || afterWrite);
    }

    Instant end() {
        return Instant.parse(last.time() == null ? last.notAfter() : last.time());
    }

    boolean isOverwrite() {
        return last.change().equals("put");
    }
}
