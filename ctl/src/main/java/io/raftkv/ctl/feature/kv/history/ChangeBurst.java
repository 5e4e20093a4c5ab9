package io.raftkv.ctl.feature.kv.history;

import java.time.Duration;
import java.time.Instant;

/**
 * A series of changes that probably have one cause.
 *
 * @param point the entry before the first change
 * @param gapsBefore the number of gaps in the history that end before the first change
 * @param severalKeys whether the changes affected more than one key
 */
record ChangeBurst(
        UndoPoint point,
        int gapsBefore,
        KeyEvent first,
        KeyEvent last,
        long creations,
        long overwrites,
        long deletions,
        boolean severalKeys) {
    static ChangeBurst of(KeyEvent event, UndoPoint point, int gapsBefore) {
        return new ChangeBurst(
                point,
                gapsBefore,
                event,
                event,
                event.replaced() ? 0 : 1,
                event.replaced() && !event.isDeletion() ? 1 : 0,
                event.isDeletion() ? 1 : 0,
                false);
    }

    ChangeBurst plus(ChangeBurst next) {
        return new ChangeBurst(
                point,
                gapsBefore,
                first,
                next.last,
                creations + next.creations,
                overwrites + next.overwrites,
                deletions + next.deletions,
                severalKeys || next.severalKeys || !last.key().equals(next.last.key()));
    }

    /** Returns whether the next burst follows without a gap, a longer pause or a clock's correction. */
    boolean isFollowedBy(ChangeBurst next, Duration pauseMax) {
        if (gapsBefore != next.gapsBefore) {
            return false;
        }
        return last.time() == null || next.first.time() == null
                ? point.equals(next.point)
                : Duration.between(end(), next.start()).abs().compareTo(pauseMax) <= 0;
    }

    long changes() {
        return creations + lostValues();
    }

    long lostValues() {
        return overwrites + deletions;
    }

    Instant start() {
        return Instant.parse(first.time() == null ? first.notBefore() : first.time());
    }

    Instant end() {
        return Instant.parse(last.time() == null ? last.notAfter() : last.time());
    }
}
