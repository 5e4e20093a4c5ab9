package io.raftkv.ctl.feature.kv.history;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.disk.LocalDisk;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.snapshot.SnapshotStore;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalReport;
import io.raftkv.wal.WalScanner;
import io.raftkv.wal.WalVerdict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A data directory with one contiguous log, which starts at a snapshot or at the cluster's first entry.
 *
 * @param coveredUntilMillis the time up to which the log is known to have every acknowledged write
 */
record UnpackedLog(Path directory, long epoch, long coveredUntilMillis) {
    /** The coverage of a log that a node has just provided after a read barrier. */
    static final long CURRENT = Long.MAX_VALUE;

    static final long CLOCK_SKEW_MILLIS_MAX = 5_000;

    boolean isCurrent() {
        return coveredUntilMillis == CURRENT;
    }

    /** Returns the oldest available point. A restored snapshot is valid only from the start of its new epoch. */
    KeyHistoryPosition start() throws IOException {
        Optional<SnapshotManifest> manifest = snapshot().map(PublishedSnapshot::manifest);
        return new KeyHistoryPosition(
                epoch,
                manifest.map(SnapshotManifest::index).orElse(0L),
                Math.max(
                        manifest.map(SnapshotManifest::stampMillis).orElse(0L),
                        KeyHistoryPlan.epochStart(epoch).toEpochMilli()));
    }

    /**
     * Finds the last entry at or before a target, which must not precede {@link #start}.
     *
     * @return empty if that entry may come after this log
     * @throws CtlException if the target is a time that the timestamps do not identify
     */
    Optional<KeyHistoryPosition> locate(RestoreTarget target) throws IOException {
        Search search = search(target);
        if (target instanceof RestoreTarget.AtIndex at) {
            return Optional.of(search.found).filter(found -> found.index() == at.wanted());
        }
        if (target instanceof RestoreTarget.AtTime at) {
            if (search.clockWentBack) {
                throw wrongClockError(at);
            }
            return Optional.of(search.found)
                    .filter(found -> search.passed || at.wanted().toEpochMilli() <= coveredUntilMillis);
        }
        return Optional.of(search.found).filter(found -> isCurrent());
    }

    static CtlException wrongClockError(RestoreTarget target) {
        return new CtlException(
                ExitCode.NOT_COVERED,
                "cannot find " + target + " in the log because a clock was wrong",
                "use --since-index and --until-index with indexes from: raftkvctl kv history KEY -o wide");
    }

    KeyHistoryPosition end() throws IOException {
        return search(RestoreTarget.LATEST).found;
    }

    private Search search(RestoreTarget target) throws IOException {
        Search search = new Search(target, start());
        WalReport report =
                new WalScanner(new LocalDisk(), directory).run((entry, file, offset, length) -> search.visit(entry));
        if (report.verdict() instanceof WalVerdict.Fault fault) {
            throw fault.toException();
        }
        return search;
    }

    private Optional<PublishedSnapshot> snapshot() throws IOException {
        return SnapshotStore.withoutDigests(new LocalDisk(), directory).newest();
    }

    private static final class Search {
        private final RestoreTarget target;
        private KeyHistoryPosition found;
        private boolean passed;
        private long highestStampMillis;
        /** Whether the last entry with a timestamp up to the target follows an entry with a much later timestamp. */
        private boolean clockWentBack;

        Search(RestoreTarget target, KeyHistoryPosition start) {
            this.target = target;
            this.found = start;
        }

        void visit(WalEntry entry) {
            if (entry.index() <= found.index()) {
                return;
            }
            long stamp = entry.stampMillis();
            highestStampMillis = Math.max(highestStampMillis, stamp);
            if (target.isPassedBy(entry.index(), stamp)) {
                passed = true;
            } else if (stamp != 0) {
                clockWentBack = stamp + CLOCK_SKEW_MILLIS_MAX < highestStampMillis;
            }
            if (!passed) {
                found = new KeyHistoryPosition(found.epoch(), entry.index(), stamp == 0 ? found.stampMillis() : stamp);
            }
        }
    }
}
