package io.raftkv.node;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.cluster.BackupPosition;
import io.raftkv.api.cluster.BackupPositionStatus;
import io.raftkv.api.node.RetainedFiles;
import io.raftkv.command.Command;
import io.raftkv.command.CommandCodec;
import io.raftkv.command.KeyNamespace;
import io.raftkv.node.bootstrap.SetAsideData;
import io.raftkv.raft.RaftEngine;
import io.raftkv.snapshot.SnapshotCandidate;
import io.raftkv.wal.SegmentInfo;
import io.raftkv.wal.Wal;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntryType;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the files that may still hold deleted values after a compaction, and explains how to remove them.
 *
 * @param lastOldIndex the highest index that a WAL segment or snapshot with deleted values can have
 */
record RetainedFileFinder(
        NodeResources parts, RaftEngine engine, BackupLogRetention backupRetention, long lastOldIndex) {
    /** Describes deleted values in the database's tables, which the newest snapshot shares. */
    RetainedFiles inDatabase(String reason, String whenToRepeat) throws IOException {
        List<Path> paths = new ArrayList<>(
                List.of(parts.state().directory(), parts.snapshots().directory()));
        paths.addAll(engine.snapshotCopiesUpTo(Long.MAX_VALUE));
        return files(paths, reason, repeat(whenToRepeat));
    }

    List<RetainedFiles> outsideDatabase() throws IOException {
        List<Path> held = new ArrayList<>();
        List<Path> unusable = new ArrayList<>(parts.snapshots().unexpectedFiles());
        for (SnapshotCandidate candidate : parts.snapshots().candidates()) {
            if (!candidate.isUsable()) {
                unusable.add(candidate.directory());
            } else if (candidate.snapshot().orElseThrow().manifest().index() <= lastOldIndex) {
                held.add(candidate.directory());
            }
        }
        String delete = "delete those files on the node's host when you no longer need them";
        List<RetainedFiles> found = new ArrayList<>(inWal());
        found.add(files(
                held, "a backup or the daily verification is reading an old snapshot", repeat("when it has finished")));
        found.add(files(
                engine.snapshotCopiesUpTo(lastOldIndex),
                "Raft is still using an old snapshot",
                repeat("when all members have caught up, or after a restart of this node")));
        found.add(files(unusable, "corrupt snapshots and unknown files are never deleted", delete));
        found.add(files(
                new SetAsideData(parts.disk(), parts.config().storage().dataDir()).list(),
                "set-aside data is never deleted",
                delete));
        return found.stream().filter(files -> !files.paths().isEmpty()).toList();
    }

    private List<RetainedFiles> inWal() throws IOException {
        Wal wal = parts.wal().wal();
        if (!hasOldClientWrites(wal)) {
            return List.of();
        }
        List<Path> segments = wal.segments().stream()
                .filter(segment -> segment.firstIndex() <= lastOldIndex)
                .map(SegmentInfo::file)
                .toList();
        if (!parts.config().wal().compactionEnabled()) {
            return List.of(files(
                    segments,
                    "wal.compaction_enabled is false",
                    repeat("after raftkvctl config apply --set wal.compaction_enabled=true")));
        }
        List<BackupPositionStatus> backups = backupRetention.retainingUpTo(lastOldIndex);
        return backups.isEmpty()
                ? List.of(files(
                        segments,
                        "a running backup or snapshot transfer needs that WAL",
                        repeat("when it has finished")))
                : backups.stream()
                        .map(backup -> neededBy(backup.position(), segments))
                        .toList();
    }

    private static RetainedFiles neededBy(BackupPosition backup, List<Path> segments) {
        return files(
                segments,
                "the next backup to " + backup.name() + " needs that WAL",
                "the node deletes it after that backup: "
                        + (backup.intervalMs() > 0
                                ? "check that continuous backup is running with raftkvctl backup status --repo "
                                : "raftkvctl backup create --incremental --repo ")
                        + command("%s", backup.name()));
    }

    private boolean hasOldClientWrites(Wal wal) throws IOException {
        for (long index = wal.firstIndex(); index <= lastOldIndex; index++) {
            WalEntry entry = wal.read(index);
            if (entry != null
                    && entry.type() == WalEntryType.DATA
                    && !CommandCodec.decode(entry.payload()).commands().stream()
                            .allMatch(RetainedFileFinder::isInternal)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isInternal(Command command) {
        return BackupLagMeter.isBookkeeping(command)
                || (command instanceof Command.Write write && write.space() == KeyNamespace.SYSTEM);
    }

    private String repeat(String when) {
        return when + ", run: raftkvctl compact --node " + parts.self().nodeId();
    }

    private static RetainedFiles files(List<Path> paths, String reason, String remedy) {
        return new RetainedFiles(
                paths.stream().map(path -> path.toAbsolutePath().toString()).toList(), reason, remedy);
    }
}
