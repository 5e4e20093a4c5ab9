package io.raftkv.ctl.feature.kv;

import io.raftkv.ctl.feature.kv.KeyHistoryBuffer.KeyEvent;
import java.time.Duration;
import java.time.Instant;

/**
 * A series of deletions, or of overwrites, without a long pause.
 *
 * @param before a time just before the first change
 * @param severalKeys whether the changes affected more than one key
 * @param rewritten whether keys were written between the deletions, so that no single time has all deleted values
 */
record ChangeBurst(Instant before, KeyEvent last, long changes, boolean severalKeys, boolean rewritten) {
    static final Duration PAUSE_MAX = Duration.ofSeconds(10);

    static ChangeBurst of(KeyEvent event) {
        return new ChangeBurst(timeBefore(event), event, 1, false, false);
    }

    private static Instant timeBefore(KeyEvent event) {
        return event.time() == null
                ? Instant.parse(event.notBefore())
                : Instant.parse(event.time()).minusMillis(1);
    }

    /** Returns this burst extended by the event, or a new burst if the event follows a pause. */
    ChangeBurst followedBy(KeyEvent event, boolean afterWrite) {
        return timeBefore(event).isAfter(end().plus(PAUSE_MAX))
                ? of(event)
                : new ChangeBurst(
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
