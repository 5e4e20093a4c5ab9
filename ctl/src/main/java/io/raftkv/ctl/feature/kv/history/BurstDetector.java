package io.raftkv.ctl.feature.kv.history;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Groups changes into bursts with bounded memory.
 *
 * <p>Changes at most a second apart form a run. Runs at most ten seconds apart form a burst if they are all bulk runs or
 * all small runs. A deploy therefore stays one burst across a leader election, but excludes the single writes around it.
 */
final class BurstDetector {
    static final Duration PAUSE_MAX = Duration.ofSeconds(10);

    private static final Duration RUN_PAUSE_MAX = Duration.ofSeconds(1);
    private static final int BULK_CHANGES_MIN = 10;
    private static final int LOADED_KEYS_MAX = 100_000;

    /** The current run's keys while the run has only created keys. Changing such a key starts a new run. */
    private final Set<String> loadedKeys = new TreeSet<>();

    // Each of these is null until there is such a burst.
    private ChangeBurst run;
    private ChangeBurst current;
    private ChangeBurst largest;
    private ChangeBurst lastOfSeveralKeys;
    private ChangeBurst last;

    private boolean currentIsBulk;
    private boolean largestIsBulk;

    void add(ChangeBurst change) {
        String key = change.last().key();
        if (run != null && (!run.isFollowedBy(change, RUN_PAUSE_MAX) || loadedKeys.contains(key))) {
            endRun();
        }
        run = run == null ? change : run.plus(change);
        if (run.lostValues() > 0) {
            loadedKeys.clear();
        } else if (loadedKeys.size() < LOADED_KEYS_MAX) {
            loadedKeys.add(key);
        }
    }

    /** Ends the current run. Call this after the last change, before reading the results. */
    void endRun() {
        if (run == null) {
            return;
        }
        boolean bulk = run.changes() >= BULK_CHANGES_MIN;
        boolean continues = current != null
                && current.lostValues() > 0
                && bulk == currentIsBulk
                && current.isFollowedBy(run, PAUSE_MAX);
        current = continues ? current.plus(run) : run;
        currentIsBulk = bulk;
        run = null;
        loadedKeys.clear();
        if (current.lostValues() == 0) {
            return;
        }
        last = current;
        if (current.severalKeys()) {
            lastOfSeveralKeys = current;
            // A bulk burst takes precedence, because slow routine writes can add up to any size.
            if (largest == null || (bulk == largestIsBulk ? current.lostValues() >= largest.lostValues() : bulk)) {
                largest = current;
                largestIsBulk = bulk;
            }
        }
    }

    /** Returns the burst of several keys with the most overwrites and deletions. */
    Optional<ChangeBurst> largest() {
        return Optional.ofNullable(largest);
    }

    Optional<ChangeBurst> lastOfSeveralKeys() {
        return Optional.ofNullable(lastOfSeveralKeys);
    }

    /** Returns the last burst with an overwrite or a deletion. */
    Optional<ChangeBurst> last() {
        return Optional.ofNullable(last);
    }
}
