package io.raftkv.ctl.feature.restore.run;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.feature.restore.epoch.NodeGroup;
import io.raftkv.ctl.feature.restore.epoch.StoredLog;
import io.raftkv.ctl.feature.restore.point.RestorePointSummary;
import io.raftkv.ctl.feature.restore.point.RestorePreview;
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
        return StoredLog.readIfPossible(directory, 0, Long.MAX_VALUE)
                .map(log -> HistoryPoint.startOfEpoch(log.clusterId(), log.epoch()));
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
            return StoredLog.readIfPossible(directory, after, Long.MAX_VALUE)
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

        /** Adds the operation count. A running agent's log can be read up to its applied index. */
        private ReplacedState withOperationCount(Map<String, Path> local, long after) {
            OptionalLong withOperationCount = local.values().stream()
                    .flatMap(directory -> StoredLog.readIfPossible(directory, after, lastIndex).stream())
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
}
