package io.raftkv.ctl.feature.restore.epoch;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.command.Command;
import io.raftkv.command.CommandCodec;
import io.raftkv.command.CommandFormatException;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.RangeOperation;
import io.raftkv.datadir.RevisionFloor;
import io.raftkv.disk.LocalDisk;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.snapshot.SnapshotStore;
import io.raftkv.wal.SegmentInfo;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntryType;
import io.raftkv.wal.WalReport;
import io.raftkv.wal.WalScanner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Summarizes a local data directory from its newest snapshot and its WAL. Reading does not use the agent binary and
 * changes nothing.
 *
 * @param epoch the last entry's epoch
 * @param lastStampMillis the leader's time at that entry in Unix milliseconds, or 0 if no entry has a timestamp
 * @param isWhole false if corruption hides later entries
 * @param operations the number of client puts and deletes after the requested index, counting each operation in a
 *     batch and those whose condition failed; empty if the log starts too late or cannot be decoded
 * @param holdsKeys whether clients have ever stored data, as far as can be determined
 */
public record StoredLog(
        String clusterId,
        long epoch,
        long lastIndex,
        long lastStampMillis,
        boolean isWhole,
        OptionalLong operations,
        boolean holdsKeys,
        long revisionMax) {
    /**
     * Reads a data directory.
     *
     * @param after the index after which operations are counted
     * @param upTo the running agent's applied index, or {@code Long.MAX_VALUE} if the agent is stopped
     * @return empty if there is no data
     */
    static Optional<StoredLog> read(Path directory, long after, long upTo) throws IOException {
        LocalDisk disk = new LocalDisk();
        Optional<SnapshotManifest> snapshot =
                SnapshotStore.withoutDigests(disk, directory).newest().map(PublishedSnapshot::manifest);
        OperationCounter count = new OperationCounter(after, snapshot);
        WalReport log = new WalScanner(disk, directory)
                .upTo(upTo)
                .run((entry, file, offset, lengthBytes) -> count.entry(entry));
        List<SegmentInfo> segments = log.segments();
        if (segments.isEmpty() && snapshot.isEmpty()) {
            return Optional.empty();
        }
        boolean holdsKeys = count.all > 0
                || count.undecodable
                || snapshot.filter(manifest -> manifest.keyCount() > 0).isPresent();
        // Allow for the deletion of every key by range or expiry.
        long keys = count.all + snapshot.map(SnapshotManifest::keyCount).orElse(0L);
        long revisionMax = Math.max(
                count.revision + count.all + keys + ReplacedRevisions.MARGIN,
                RevisionFloor.read(disk, directory).revision());
        // A log that was truncated at a snapshot has no entries yet.
        if (segments.isEmpty()
                || snapshot.filter(manifest -> manifest.index() > log.lastIndex())
                        .isPresent()) {
            SnapshotManifest last = snapshot.orElseThrow();
            return Optional.of(new StoredLog(
                    last.clusterId().toString(),
                    last.epoch(),
                    last.index(),
                    last.stampMillis(),
                    log.verdict().usable(),
                    OptionalLong.empty(),
                    holdsKeys,
                    revisionMax));
        }
        SegmentInfo last = segments.get(segments.size() - 1);
        boolean countsAll = log.verdict().usable() && log.firstIndex() <= after + 1 && !count.undecodable;
        return Optional.of(new StoredLog(
                last.clusterId().toString(),
                last.epoch(),
                log.lastIndex(),
                log.lastStampMillis(),
                log.verdict().usable(),
                countsAll ? OptionalLong.of(count.later) : OptionalLong.empty(),
                holdsKeys,
                revisionMax));
    }

    private static final class OperationCounter implements Command.Visitor<Integer> {
        private final long after;
        private final long snapshotIndex;
        private long revision;
        private long all;
        private long later;
        private boolean undecodable;

        OperationCounter(long after, Optional<SnapshotManifest> snapshot) {
            this.after = after;
            this.snapshotIndex = snapshot.map(SnapshotManifest::index).orElse(0L);
            this.revision = snapshot.map(SnapshotManifest::revision).orElse(0L);
        }

        void entry(WalEntry entry) {
            if (entry.type() != WalEntryType.DATA) {
                return;
            }
            try {
                for (Command command : CommandCodec.decode(entry.payload()).commands()) {
                    if (command instanceof Command.OpenEpoch open && entry.index() > snapshotIndex) {
                        revision = open.revisionAfter(revision);
                    }
                    int operations = command.accept(this);
                    all += operations;
                    later += entry.index() > after ? operations : 0;
                }
            } catch (CommandFormatException unsupportedFormat) {
                undecodable = true;
            }
        }

        @Override
        public Integer write(Command.Write write) {
            return write.space() == KeyNamespace.DATA ? write.mutations().size() : 0;
        }

        @Override
        public Integer transaction(Command.Transaction transaction) {
            return (int) transaction.steps().stream()
                    .filter(step -> step.type().writes())
                    .count();
        }

        @Override
        public Integer enableHistory(Command.EnableHistory enable) {
            return 0;
        }

        @Override
        public Integer pruneHistory(Command.PruneHistory prune) {
            return 0;
        }

        @Override
        public Integer rangeTransaction(Command.RangeTransaction transaction) {
            return (int) transaction.operations().stream()
                    .filter(RangeOperation::writes)
                    .count();
        }

        @Override
        public Integer enableConsul(Command.EnableConsul enable) {
            return 0;
        }

        @Override
        public Integer prune(Command.Prune prune) {
            return 0;
        }

        @Override
        public Integer openSession(Command.OpenSession open) {
            return 0;
        }

        @Override
        public Integer endSession(Command.EndSession end) {
            return 0;
        }

        @Override
        public Integer expire(Command.Expire expire) {
            return 0;
        }

        @Override
        public Integer openEpoch(Command.OpenEpoch opened) {
            return 0;
        }
    }

    /** Works like {@link #read}, but returns empty for an unreadable log. */
    public static Optional<StoredLog> readIfPossible(Path directory, long after, long upTo) {
        try {
            return read(directory, after, upTo);
        } catch (IOException | RuntimeException unreadable) {
            // The log is inaccessible or corrupt. The plan is then less detailed, but the restore must proceed.
            return Optional.empty();
        }
    }

    /** Returns an upper bound on the revisions in a directory, or 0. An earlier restore's floor counts, because it may not have started. */
    static long revisionIn(Path directory) {
        return readIfPossible(directory, 0, Long.MAX_VALUE)
                .map(StoredLog::revisionMax)
                .orElse(0L);
    }
}
