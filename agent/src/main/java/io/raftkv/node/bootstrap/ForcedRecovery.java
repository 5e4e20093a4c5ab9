package io.raftkv.node.bootstrap;

import io.raftkv.command.LogPosition;
import io.raftkv.disk.Disk;
import io.raftkv.raft.TermAndVoteFile;
import io.raftkv.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Recovers from permanent quorum loss by making one surviving member the only voter of a new epoch, with all the data
 * on its disk. Writes that only the lost members acknowledged are lost.
 *
 * <p>The caller must hold the {@link DirectoryLock}. The snapshots and the WAL are not modified, and the two replaced
 * files are first copied to {@code set-aside/}. A crash at any point leaves either a member of the old epoch or the
 * bootstrap node of the new one, and the recovery can be rerun in both cases.
 */
public final class ForcedRecovery {
    private final Disk disk;
    private final DataDirectoryLayout directory;
    private final DataDirectoryReport report;
    private final Optional<EpochTransition> transition;
    private final LogPosition lastPosition;
    private final Instant now;

    private ForcedRecovery(
            Disk disk,
            DataDirectoryLayout directory,
            DataDirectoryReport report,
            Optional<EpochTransition> transition,
            LogPosition lastPosition,
            Instant now) {
        this.disk = disk;
        this.directory = directory;
        this.report = report;
        this.transition = transition;
        this.lastPosition = lastPosition;
        this.now = now;
    }

    /**
     * Inspects a stopped node and plans the recovery. Changes nothing.
     *
     * @param abandonedEpoch a higher epoch that the operator has declared a stray copy, or 0. A node that this epoch
     *     has superseded can then be recovered, and the new epoch is higher still
     * @throws StartRefusedException if the cluster must not or cannot continue from this node
     */
    public static ForcedRecovery of(Disk disk, Path dataDirectory, long abandonedEpoch, Instant now)
            throws StartRefusedException, IOException {
        DataDirectoryLayout directory = new DataDirectoryLayout(dataDirectory);
        SnapshotStore store = new SnapshotStore(disk, dataDirectory);
        DataDirectoryScan inspection = DataDirectoryScan.of(disk, directory, store, Optional.empty());
        DataDirectoryReport report = DataDirectoryReport.of(directory, store.candidates(), inspection);
        requireMember(report);
        LogPosition lastPosition = lastPosition(inspection);
        StoredIdentity previous = inspection.identity().orElseThrow();
        requireNotFenced(previous, abandonedEpoch);
        if (report.isLoneVoter() && abandonedEpoch <= previous.epoch()) {
            return new ForcedRecovery(disk, directory, report, Optional.empty(), lastPosition, now);
        }
        if (lastPosition.index() == 0) {
            throw new StartRefusedException(
                    previous.nodeId()
                            + " has neither a snapshot nor log entries, so the recovered cluster would be empty",
                    "recover the member with the newest data; raftkv-agent offline inspect shows each"
                            + " member's last index");
        }
        EpochTransition transition = EpochTransition.of(
                inspection, previous.nodeId(), previous.address(), previous.raftEnabled(), abandonedEpoch, now);
        return new ForcedRecovery(disk, directory, report, Optional.of(transition), lastPosition, now);
    }

    public DataDirectoryReport report() {
        return report;
    }

    /** Returns the last position in the snapshot and the log, from which the new epoch starts. */
    public LogPosition lastPosition() {
        return lastPosition;
    }

    /** Returns the epoch to open, or empty if this node is already the only voter. */
    public Optional<Long> newEpoch() {
        return transition.map(opened -> opened.next().epoch());
    }

    /**
     * Performs the recovery, which is durable when this method returns.
     *
     * @return the directory with copies of the replaced files
     * @throws IOException if the disk fails; the recovery can be rerun once the disk works
     */
    public Path execute() throws IOException {
        EpochTransition decided = transition.orElseThrow(() -> new IllegalStateException("there is nothing to do"));
        Path backupDir = new Quarantine(disk, directory, now)
                .copy(List.of(
                        directory.raft().resolve(IdentityFile.FILE_NAME),
                        directory.raft().resolve(TermAndVoteFile.FILE_NAME)));
        decided.write(disk, directory);
        return backupDir;
    }

    private static void requireMember(DataDirectoryReport report) throws StartRefusedException {
        if (report.refusal().isPresent()) {
            throw new StartRefusedException(
                    "this node would not start, so the cluster cannot continue from it: "
                            + report.refusal().get().reason(),
                    "recover another member. If there is none, restore a backup, or bootstrap a new"
                            + " epoch from the intact data here: move raft/ away and start with raft.bootstrap:"
                            + " true (rules 3 and 7 of start-rules.md in the documentation of raftkv-agent)");
        }
        if (report.identity().isEmpty()) {
            throw new StartRefusedException(
                    report.path() + " does not belong to a member: " + report.raftText(),
                    "if there is a snapshot or a log here, start the agent with raft.bootstrap: true. It"
                            + " bootstraps a new epoch from them");
        }
    }

    private static void requireNotFenced(StoredIdentity previous, long abandonedEpoch) throws StartRefusedException {
        FenceRecord fence = previous.fence();
        if (fence == null || (fence.kind() == FenceReason.SUPERSEDED && fence.epoch() <= abandonedEpoch)) {
            return;
        }
        String reportedBy = " (reported by " + fence.toldBy() + ")";
        String reason = switch (fence.kind()) {
            case REMOVED -> previous.nodeId() + " was removed from the cluster" + reportedBy;
            case SUPERSEDED ->
                "the cluster continued without " + previous.nodeId() + " in epoch " + fence.epoch() + reportedBy;
            case OLD_COPY -> "this is a stale copy of the data directory of " + previous.nodeId() + reportedBy;
            case OTHER_INSTANCE ->
                "this data directory of " + previous.nodeId() + " was replaced by another" + reportedBy;
        };
        throw new StartRefusedException(
                reason + ". Other members may have newer data",
                fence.kind() == FenceReason.SUPERSEDED
                        ? "recover one of them. If that epoch is only a stray copy, or is permanently lost, stop its nodes"
                                + " and add --abandon-epoch " + fence.epoch()
                        : "recover one of them. If all of them are permanently lost, move raft/ away and start"
                                + " with raft.bootstrap: true; the node first checks whether any of them is still alive");
    }

    private static LogPosition lastPosition(DataDirectoryScan inspection) {
        long lastLogIndex = inspection.log().map(WalSummary::lastIndex).orElse(0L);
        return inspection
                .snapshot()
                .map(snapshot -> snapshot.manifest().position())
                .filter(position -> position.index() > lastLogIndex)
                .orElseGet(() -> new LogPosition(
                        inspection.log().map(WalSummary::lastTerm).orElse(0L), lastLogIndex));
    }
}
