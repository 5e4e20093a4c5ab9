package io.raftkv.offline;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import io.raftkv.backup.ArchivedStateSummary;
import io.raftkv.backup.BackupInvalidException;
import io.raftkv.backup.BackupManifest;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.BackupSource;
import io.raftkv.backup.BackupStart;
import io.raftkv.backup.BackupWriter;
import io.raftkv.backup.PreparedBackup;
import io.raftkv.backup.WrittenArchive;
import io.raftkv.command.Lineage;
import io.raftkv.command.StateHeader;
import io.raftkv.disk.Disk;
import io.raftkv.disk.TemporaryDirectory;
import io.raftkv.disk.UserPath;
import io.raftkv.node.bootstrap.DataDirectoryReport;
import io.raftkv.node.bootstrap.SnapshotOrigin;
import io.raftkv.node.bootstrap.SnapshotPublisher;
import io.raftkv.rocks.RebuildableKeySpace;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotInvalidException;
import io.raftkv.snapshot.SnapshotMember;
import io.raftkv.snapshot.SnapshotStore;
import io.raftkv.snapshot.SnapshotVerificationLevel;
import io.raftkv.statemachine.KvStateMachine;
import io.raftkv.statemachine.StateTotals;
import io.raftkv.util.Check;
import io.raftkv.wal.SegmentInfo;
import io.raftkv.wal.WalCorruptException;
import io.raftkv.wal.WalReport;
import io.raftkv.wal.WalVerdict;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkv-agent offline backup}, which backs up a stopped node. */
@Command(
        name = "backup",
        description = {
            "Back up a stopped node.",
            "The backup contains the newest intact snapshot (or a new one built from the WAL) and the"
                    + " whole WAL after it. A cluster member's last entries are unconfirmed, and a follower may lag"
                    + " behind the leader. Every key is read before the archive is written. The data directory is"
                    + " not modified."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:backup written; with --dry-run: it can be written",
            "6:the archive already exists",
            "9:an agent is using the directory",
            "11:the log is corrupt, or it continues neither an intact snapshot nor the empty state"
        },
        footerHeading = "%nExamples:%n",
        footer = {"  raftkv-agent offline backup /var/lib/raftkv /var/backups/node1.tar.gz"})
final class BackupCommand extends OfflineSubcommand {
    private static final int BUFFER_BYTES = 256 << 10;

    @Mixin
    private WorkDirOption workDirectory;

    @Option(names = "--whole-log", description = "Has no effect: the backup always has the whole log.")
    private boolean wholeLog;

    @Option(names = "--dry-run", description = "Show what would be backed up, and write nothing.")
    private boolean dryRun;

    @Parameters(index = "0", paramLabel = "DATA_DIR", description = "Data directory of a stopped node.")
    private Path directory;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "ARCHIVE",
            defaultValue = "-",
            description = "The .tar.gz file to write; it must not exist yet (default: standard output).")
    private Path archive;

    /** @param sizeBytes an upper bound on the uncompressed size */
    private record BackupSummary(
            String dataDir, String clusterId, long lastIndex, boolean alone, long sizeBytes, String words) {
        static BackupSummary of(OfflineBackupPlan plan) {
            return new BackupSummary(
                    plan.reading().path().toString(),
                    plan.reading().clusterId().map(Object::toString).orElse(null),
                    plan.lastIndex(),
                    plan.alone(),
                    plan.sizeBytes(),
                    plan.describe());
        }

        TextOutputBuilder lines() {
            return new TextOutputBuilder()
                    .field("data dir", dataDir)
                    .field("cluster", clusterId)
                    .field("backup", words);
        }
    }

    @Override
    AgentExitCode run() throws IOException {
        try (LockedDataDirectory stopped = LockedDataDirectory.openForReading(disk, directory)) {
            return backUp(stopped.inspect(disk));
        } catch (FileAlreadyExistsException e) {
            throw new OfflineException(AgentExitCode.REFUSED, archive + " already exists", "choose another file name");
        } catch (SnapshotInvalidException | WalCorruptException | BackupInvalidException e) {
            throw new OfflineException(
                    AgentExitCode.DAMAGED,
                    e.getMessage(),
                    command("raftkv-agent offline check %s to list all corruption", directory));
        }
    }

    private AgentExitCode backUp(DataDirectoryReport report) throws IOException {
        OfflineBackupPlan plan = OfflineBackupPlan.of(disk, report);
        BackupSummary backup = BackupSummary.of(plan);
        if (dryRun) {
            print("OfflineBackup", backup, backup.lines());
            return AgentExitCode.OK;
        }
        try (OfflineBackupFiles files = OfflineBackupFiles.of(disk, plan, workDirectory.path())) {
            PreparedBackup prepared =
                    PreparedBackup.of(disk, files.source(), Clock.systemUTC().instant());
            if (UserPath.isStandardOutput(archive)) {
                try (OutputStream out =
                        new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), BUFFER_BYTES)) {
                    prepared.writeTo(out, BackupProgressListener.NONE);
                }
                return AgentExitCode.OK;
            }
            WrittenArchive written =
                    new BackupWriter(disk, Clock.systemUTC()).write(prepared, archive, BackupProgressListener.NONE);
            print("OfflineBackup", backup, backup.lines().field("archive", written.archive()));
            return AgentExitCode.OK;
        }
    }

    /**
     * Selects the contents of a stopped node's backup: the newest intact snapshot and the whole log after it. A member
     * does not store its commit index, so any entry that it omitted could be an acknowledged write.
     *
     * @param alone whether the node was the only voter, so that its entire log is committed
     * @param base the snapshot to start from, or the beginning of the log if there is none
     * @param lastIndex the index of the node's last entry
     */
    record OfflineBackupPlan(DataDirectoryReport reading, boolean alone, ReplayBase base, long lastIndex) {
        static OfflineBackupPlan of(Disk disk, DataDirectoryReport report) throws IOException {
            requireIntactLog(report);
            RecoverableRange range = RecoverableRange.of(report);
            long last = Math.max(
                    range.highest().orElse(0L),
                    report.log().map(WalReport::lastIndex).orElse(0L));
            List<ReplayBase> bases = range.lastIndexByBase().entrySet().stream()
                    .filter(reach -> last > 0 && reach.getValue() == last)
                    .map(Map.Entry::getKey)
                    .sorted(Comparator.comparingLong(ReplayBase::index).reversed())
                    .toList();
            for (ReplayBase base : bases) {
                if (isIntact(disk, base)) {
                    return new OfflineBackupPlan(report, report.isLoneVoter(), base, last);
                }
            }
            throw new OfflineException(
                    AgentExitCode.DAMAGED,
                    report.path()
                            + " has no intact snapshot that its log continues, and the log does not start at entry 1",
                    "back up another member, or " + repairRemedy(report));
        }

        private static String repairRemedy(DataDirectoryReport report) {
            return command("raftkv-agent offline repair --to DIR %s", report.path())
                    + " to copy what is still readable into DIR, then back up DIR";
        }

        /**
         * Rejects a missing or corrupt log. A backup that stopped at the corruption would be outdated without showing
         * it.
         */
        private static void requireIntactLog(DataDirectoryReport report) throws OfflineException {
            if (report.identity().isPresent()
                    && report.log().isEmpty()
                    && report.refusal().isPresent()) {
                throw new OfflineException(
                        AgentExitCode.DAMAGED,
                        "this node's log is missing: " + report.refusal().get().reason(),
                        report.refusal().get().remedy());
            }
            Optional<WalVerdict> corruption =
                    report.log().map(WalReport::verdict).filter(verdict -> !verdict.usable());
            if (corruption.isPresent()) {
                throw new OfflineException(
                        AgentExitCode.DAMAGED,
                        "the log is corrupt: " + corruption.get().describe(),
                        repairRemedy(report));
            }
        }

        private static boolean isIntact(Disk disk, ReplayBase base) throws IOException {
            Optional<Path> snapshot = base.snapshot().map(PublishedSnapshot::directory);
            return snapshot.isEmpty() || SnapshotVerificationLevel.FULL.isValid(disk, snapshot.get());
        }

        /** Returns an upper bound on the size of the archived files. */
        long sizeBytes() {
            long log = reading.log().map(WalReport::segments).orElse(List.of()).stream()
                    .mapToLong(SegmentInfo::sizeBytes)
                    .sum();
            return log
                    + base.snapshot().map(found -> found.manifest().sizeBytes()).orElse(log);
        }

        /** Describes how much of the node's data the backup covers. */
        String describe() {
            return "up to index " + lastIndex + ", all of the node's entries: "
                    + (alone ? "the node ran standalone" : BackupManifest.UNCONFIRMED_TAIL);
        }
    }

    /**
     * Provides the files for a stopped node's backup. An archive starts with a snapshot, so if the node has none, one
     * is built in a temporary directory that is deleted on close.
     */
    record OfflineBackupFiles(BackupSource source, Optional<TemporaryDirectory> built) implements AutoCloseable {

        /**
         * Prepares the files and verifies every key in the state to back up.
         *
         * @param workDirectory the directory in which the state is rebuilt
         * @throws OfflineException if the keys do not match the state's header
         */
        static OfflineBackupFiles of(Disk disk, OfflineBackupPlan plan, Path workDirectory) throws IOException {
            Optional<PublishedSnapshot> snapshot = plan.base().snapshot();
            if (snapshot.isEmpty()) {
                return built(disk, plan, workDirectory);
            }
            try (RebuiltState state =
                    RebuiltState.of(disk, plan.reading(), plan.base(), plan.lastIndex(), workDirectory)) {
                state.verifyTotals(plan.reading());
                return new OfflineBackupFiles(
                        source(plan, snapshot.get().directory(), state.header(), state.lineage()), Optional.empty());
            }
        }

        private static OfflineBackupFiles built(Disk disk, OfflineBackupPlan plan, Path workDirectory)
                throws IOException {
            TemporaryDirectory directory = TemporaryDirectory.createIn(workDirectory, disk, "raftkv-offline-");
            try (RebuildableKeySpace state =
                    RebuildableKeySpace.empty(disk, directory.path().resolve("state"), RebuiltState.OPTIONS)) {
                StateHeader header =
                        WalReplayer.run(disk, plan.reading().path(), plan.lastIndex(), new KvStateMachine(state));
                Check.invariant(StateTotals.of(state).matches(header), "the rebuilt state does not match its header");
                SnapshotPublisher publisher = new SnapshotPublisher(disk, new SnapshotStore(disk, directory.path()));
                PublishedSnapshot snapshot = publisher.create(state, origin(disk, plan.reading(), header));
                return new OfflineBackupFiles(
                        source(plan, snapshot.directory(), header, KvStateMachine.lineage(state)),
                        Optional.of(directory));
            } catch (IOException | RuntimeException e) {
                directory.close();
                throw e;
            }
        }

        private static SnapshotOrigin origin(Disk disk, DataDirectoryReport report, StateHeader header)
                throws IOException {
            ReplayedMemberRecords records = ReplayedMemberRecords.of(disk, report);
            List<SnapshotMember> members = OfflineNodeReport.members(report, records).stream()
                    .map(member -> new SnapshotMember(
                            member.name(), member.address(), records.httpOf(member.address()), member.suffrage()))
                    .toList();
            UUID clusterId = report.clusterId()
                    .orElseThrow(() -> RebuiltState.corruptionError(
                            report, report.path() + " does not record which cluster it belongs to"));
            return new SnapshotOrigin(clusterId, header.epoch(), BackupManifest.CREATED_OFFLINE, state -> members);
        }

        private static BackupSource source(OfflineBackupPlan plan, Path snapshot, StateHeader end, Lineage lineage) {
            ArchivedStateSummary state = new ArchivedStateSummary(
                    end.applied().index(), end.keyCount(), end.hash().toHex());
            String creator = BackupManifest.CREATED_OFFLINE + (plan.alone() ? " of a standalone node" : "");
            return new BackupSource(
                    new BackupStart.Snapshot(snapshot), plan.reading().path(), state, creator, lineage, null, null);
        }

        @Override
        public void close() throws IOException {
            if (built.isPresent()) {
                built.get().close();
            }
        }
    }
}
