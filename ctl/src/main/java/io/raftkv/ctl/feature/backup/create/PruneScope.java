package io.raftkv.ctl.feature.backup.create;

import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Decides whether continuous backup prunes the whole repository or only its recent chains. Merged archives must be
 * deleted every few minutes, but a complete listing of a versioned bucket must skip weeks of delete markers.
 */
final class PruneScope {
    private static final Duration COMPLETE_INTERVAL = Duration.ofHours(6);

    /** The time of the last upload by chain start, for the chains that may still have superseded archives. */
    private final Map<Instant, Instant> lastUploads = new HashMap<>();

    /** Empty while an upload is running, and after it has failed. */
    private Optional<Instant> lastUpload = Optional.empty();

    private Optional<Instant> lastComplete = Optional.empty();

    /** Returns the time of the chain's earliest ID, which is not the full backup's if a clock was set back. */
    static Instant startOf(BackupChain chain) {
        return Collections.min(
                        chain.archives().stream().map(CatalogEntry::backupId).toList())
                .startedAt();
    }

    /** Records the start of an upload. Unless it succeeds, prunes are complete, because the repository may be full. */
    synchronized void extending() {
        lastUpload = Optional.empty();
    }

    synchronized void extended(BackupChain chain) {
        lastUpload = Optional.of(chain.end().backupId().startedAt());
        lastUploads.put(startOf(chain), lastUpload.get());
    }

    /** Drops the chains whose superseded archives a finished prune has deleted. */
    synchronized void prunedMerged(Duration gracePeriod) {
        lastUpload.ifPresent(newest ->
                lastUploads.values().removeIf(last -> last.plus(gracePeriod).isBefore(newest)));
    }

    /** Makes the next prune complete, because a full backup needs space and lets older chains expire. */
    synchronized void startingChain() {
        lastUploads.clear();
        lastUpload = Optional.empty();
        lastComplete = Optional.empty();
    }

    synchronized void prunedCompletely(Instant now) {
        lastComplete = Optional.of(now);
    }

    /** Returns the time from which backups are to be pruned, or empty if a complete prune is due. */
    synchronized Optional<Instant> start(Instant now) {
        return lastComplete
                .filter(last -> Duration.between(last, now).abs().compareTo(COMPLETE_INTERVAL) < 0)
                .flatMap(last -> lastUpload)
                .map(uploaded -> Collections.min(lastUploads.keySet()));
    }
}
