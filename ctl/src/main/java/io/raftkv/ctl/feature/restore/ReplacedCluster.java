package io.raftkv.ctl.feature.restore;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.command.Command;
import io.raftkv.command.CommandCodec;
import io.raftkv.command.CommandFormatException;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.RangeOperation;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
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
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * Describes the cluster that a restore would overwrite.
 *
 * @param notes descriptions of the data loss, for the plan
 * @param other the existing cluster's ID if it differs from the backup's and the cluster has client data or is pinned
 *     by the context
 */
record ReplacedCluster(List<String> notes, Optional<String> other) {
    /** A cluster writes this format or a later one once it has used a TTL or a session. */
    private static final int TTL_COMMAND_FORMAT = 2;

    ReplacedCluster {
        notes = List.copyOf(notes);
    }

    /** Describes the cluster from its agents, its local files and the context. */
    static ReplacedCluster of(Invocation invocation, NodeGroup nodes, ClusterStatus status, RestorePreview subject) {
        Map<String, Path> local = invocation.context().nodes().stream()
                .filter(node -> node.isLocal() && nodes.ids().contains(node.id()))
                .collect(Collectors.toMap(NodeEntry::id, NodeEntry::dataDirectory));
        RestorePointSummary point = subject.point();
        Optional<ReplacedState> existing = ReplacedState.ofCluster(status, local, point.index(), Instant.now());
        List<String> notes = new ArrayList<>(existing.map(state -> state.describeLoss(subject))
                .orElse(List.of("LOST: " + point.laterWrites(Instant.now()) + ". The amount is unknown, because no"
                        + " node responds and no log is readable from this machine")));
        if (mayHaveLocks(invocation, status)) {
            notes.add("a lock acquired after that point may be granted to a second holder before the first"
                    + " holder notices; keys with a TTL are restored with the TTL that remained"
                    + " at that point");
        }
        Optional<String> other = existing.flatMap(state -> other(state, point));
        if (other.isEmpty()) {
            // A learned ID may be that of an empty cluster, so it counts only if another cluster has taken its place.
            boolean displaced =
                    status.clusterId() != null && !invocation.expectedCluster().equals(Optional.of(status.clusterId()));
            other = (displaced ? invocation.expectedCluster() : invocation.pinnedCluster())
                    .filter(id -> !id.equals(point.clusterId()));
            other.ifPresent(id -> notes.add("the backup is from ANOTHER CLUSTER, " + point.clusterId()
                    + "; according to the context, the target cluster is " + id));
        }
        return withConfirmationNote(notes, other);
    }

    private static boolean mayHaveLocks(Invocation invocation, ClusterStatus status) {
        try {
            return status.nodes().stream()
                    .filter(NodeStatus::isUp)
                    .findFirst()
                    .map(node -> invocation.client().at(node.http()).version())
                    .map(agent -> agent.formats().getOrDefault("command", 0) >= TTL_COMMAND_FORMAT)
                    .orElse(true);
        } catch (CtlException unreachable) {
            return true; // locks cannot be ruled out
        }
    }

    /** Describes one data directory's contents, regardless of the rest of its cluster. */
    static ReplacedCluster ofDirectory(RestoreParameters parameters, ClusterStatus status, RestorePreview subject) {
        Path directory = Path.of(parameters.places().get(0).data());
        Optional<ReplacedState> stored = ReplacedState.fromDirectory(
                "the existing log", directory, subject.point().index());
        if (stored.isPresent()) {
            return withConfirmationNote(stored.get().describeLoss(subject), other(stored.get(), subject.point()));
        }
        // Nothing is overwritten, but bootstrapping from this data supersedes the source cluster.
        List<String> notes = ReplacedState.fromAgents(status, Instant.now())
                .filter(state -> parameters.newCluster().isEmpty() && !state.isOfAnotherCluster(subject.point()))
                .map(state -> state.describeLoss(subject))
                .orElse(List.of());
        return new ReplacedCluster(notes, Optional.empty());
    }

    /** Returns the epoch of a data directory's contents, or empty if it has no readable data. */
    static Optional<HistoryPoint> historyIn(Path directory) {
        return ReplacedState.read(directory, 0, Long.MAX_VALUE)
                .map(log -> HistoryPoint.startOfEpoch(log.clusterId(), log.epoch()));
    }

    /** Returns an upper bound on a directory's revisions, or 0. An earlier restore's floor counts, because it may not have started. */
    static long revisionIn(Path directory) {
        Optional<StoredLog> log = ReplacedState.read(directory, 0, Long.MAX_VALUE);
        return log.map(StoredLog::revisionMax).orElse(0L);
    }

    private static Optional<String> other(ReplacedState existing, RestorePointSummary point) {
        return existing.holdsKeys() && existing.isOfAnotherCluster(point)
                ? Optional.of(existing.clusterId())
                : Optional.empty();
    }

    private static ReplacedCluster withConfirmationNote(List<String> notes, Optional<String> other) {
        List<String> all = new ArrayList<>(notes);
        other.ifPresent(
                id -> all.add(command("replacing a different cluster requires more than --yes: add --confirm %s", id)));
        return new ReplacedCluster(all, other);
    }

    /**
     * The existing state that a restore replaces.
     *
     * @param epoch the last entry's epoch, or {@code null} if unknown
     * @param operations the number of client operations after the restore point, if a local log contains them all
     * @param holdsKeys whether clients have stored any data; true if unknown
     * @param words a description of the log position and its source
     */
    record ReplacedState(
            String clusterId, Long epoch, long lastIndex, OptionalLong operations, boolean holdsKeys, String words) {
        /**
         * Returns the state of a responding cluster, or else of its most advanced local node.
         *
         * @param local the local data directories by node ID
         * @param after the last index that is restored
         * @return empty if no node responds and no local data is readable
         */
        static Optional<ReplacedState> ofCluster(
                ClusterStatus status, Map<String, Path> local, long after, Instant at) {
            Optional<ReplacedState> fromAgents = fromAgents(status, at);
            if (fromAgents.isPresent()) {
                return fromAgents.map(state -> state.withOperationCount(local, after));
            }
            return local.entrySet().stream()
                    .flatMap(node -> fromDirectory("the log of " + node.getKey(), node.getValue(), after).stream())
                    .max(Comparator.comparing(ReplacedState::epoch).thenComparing(ReplacedState::lastIndex));
        }

        /** Returns the state that the agents report, without an operation count. */
        static Optional<ReplacedState> fromAgents(ClusterStatus status, Instant at) {
            OptionalLong applied = status.nodes().stream()
                    .map(NodeStatus::appliedIndex)
                    .filter(Objects::nonNull)
                    .mapToLong(Long::longValue)
                    .max();
            if (status.clusterId() == null || applied.isEmpty()) {
                return Optional.empty();
            }
            boolean empty = status.nodes().stream()
                    .filter(NodeStatus::isUp)
                    .allMatch(node -> node.keyCount() != null && node.keyCount() == 0);
            return Optional.of(new ReplacedState(
                    status.clusterId(),
                    status.epoch(),
                    applied.getAsLong(),
                    OptionalLong.empty(),
                    !empty,
                    "the cluster is at index " + applied.getAsLong() + " now, " + at.truncatedTo(ChronoUnit.SECONDS)));
        }

        /**
         * Reads the state from a directory.
         *
         * @return empty if there is no data that this user can read
         */
        static Optional<ReplacedState> fromDirectory(String source, Path directory, long after) {
            return read(directory, after, Long.MAX_VALUE)
                    .map(log -> new ReplacedState(
                            log.clusterId(),
                            log.epoch(),
                            log.lastIndex(),
                            log.operations(),
                            log.holdsKeys(),
                            source
                                    + (log.isWhole() ? " ends with entry " : " is corrupt after entry ")
                                    + log.lastIndex()
                                    + (log.lastStampMillis() == 0
                                            ? ""
                                            : ", " + Instant.ofEpochMilli(log.lastStampMillis()))));
        }

        private static Optional<StoredLog> read(Path directory, long after, long upTo) {
            try {
                return StoredLog.read(directory, after, upTo);
            } catch (IOException | RuntimeException unreadable) {
                // The log is inaccessible or corrupt. The plan is then less detailed, but the restore must proceed.
                return Optional.empty();
            }
        }

        /** Adds the operation count. A running agent's log can be read up to its applied index. */
        private ReplacedState withOperationCount(Map<String, Path> local, long after) {
            OptionalLong withOperationCount = local.values().stream()
                    .flatMap(directory -> read(directory, after, lastIndex).stream())
                    .filter(log -> log.clusterId().equals(clusterId) && log.lastIndex() == lastIndex)
                    .map(StoredLog::operations)
                    .filter(OptionalLong::isPresent)
                    .findFirst()
                    .orElse(OptionalLong.empty());
            return new ReplacedState(clusterId, epoch, lastIndex, withOperationCount, holdsKeys, words);
        }

        boolean isOfAnotherCluster(RestorePointSummary point) {
            return !clusterId.equals(point.clusterId());
        }

        /** Describes the data loss for the plan. */
        List<String> describeLoss(RestorePreview subject) {
            RestorePointSummary point = subject.point();
            if (isOfAnotherCluster(point)) {
                return List.of(
                        holdsKeys
                                ? "LOST: all current data. It belongs to ANOTHER CLUSTER, " + clusterId
                                : "LOST: the current cluster, " + clusterId + "; it has no keys",
                        "the backup is from " + point.clusterId() + "; " + words);
            }
            if (epoch != null && epoch < subject.epoch()) {
                return List.of("LOST: all current data, which is from an older epoch than the backup; " + words);
            }
            if (epoch == null || epoch != subject.epoch()) {
                return List.of("LOST: " + point.laterWrites(Instant.now()) + ", including the cluster's newer epoch; "
                        + words);
            }
            long entries = Math.max(0, lastIndex - point.index());
            String extent = entries + (entries == 1 ? " entry" : " entries") + " in the log";
            return List.of("LOST: "
                    + (operations.isEmpty()
                            ? extent
                            : operations.getAsLong() + (operations.getAsLong() == 1 ? " operation" : " operations")
                                    + " in " + extent)
                    + "; " + words);
        }
    }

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
        public static Optional<StoredLog> read(Path directory, long after, long upTo) throws IOException {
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
    }
}
