package io.raftkv.offline;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import io.raftkv.backup.ArchivedState;
import io.raftkv.backup.BackupInvalidException;
import io.raftkv.backup.BackupProgress;
import io.raftkv.backup.BackupSource;
import io.raftkv.backup.BackupStart;
import io.raftkv.backup.BackupWriter;
import io.raftkv.backup.PreparedBackup;
import io.raftkv.backup.WrittenArchive;
import io.raftkv.command.StateHeader;
import io.raftkv.disk.Disk;
import io.raftkv.disk.TemporaryDirectory;
import io.raftkv.node.bootstrap.DataDirectoryReport;
import io.raftkv.node.bootstrap.SnapshotOrigin;
import io.raftkv.node.bootstrap.SnapshotPublisher;
import io.raftkv.rocks.DisposableState;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotInvalidException;
import io.raftkv.snapshot.SnapshotMember;
import io.raftkv.snapshot.SnapshotStore;
import io.raftkv.snapshot.SnapshotVerification;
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
import java.util.Optional;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkv-agent offline backup}. */
@Command(
        name = "backup",
        description = {
            "Back up a stopped node.",
            "The backup contains the newest intact snapshot (or a new one built from the WAL) and the"
                    + " WAL after it. For a cluster member, only entries known to be committed are included. For a"
                    + " standalone node, all entries are included. Every key is read before the archive is"
                    + " written. The data directory is not modified."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:backup written; with --dry-run: it can be written",
            "6:no entry is known to be committed, or the archive already exists",
            "9:an agent is using the directory",
            "11:the log is corrupt, or there is neither an intact snapshot nor a log that starts at entry 1"
        },
        footerHeading = "%nExamples:%n",
        footer = {"  raftkv-agent offline backup /var/lib/raftkv /var/backups/node1.tar.gz"})
final class BackupCommand extends OfflineSubcommand {
    private static final Path STANDARD_OUTPUT = Path.of("-");
    private static final int BUFFER_BYTES = 256 << 10;

    @Mixin
    private WorkDirOption workDirectory;

    @Option(
            names = "--whole-log",
            description = "Include every entry of a cluster member's log; some may never have been committed.")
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

    /** @param sizeBytes of its files before compression, at most */
    private record BackupSummary(
            String dataDir,
            String clusterId,
            long lastIndex,
            long leftOut,
            boolean alone,
            long sizeBytes,
            String words) {
        static BackupSummary of(OfflineBackupPlan choice) {
            return new BackupSummary(
                    choice.reading().path().toString(),
                    choice.reading().clusterId().map(Object::toString).orElse(null),
                    choice.lastIndex(),
                    choice.leftOut(),
                    choice.alone(),
                    choice.sizeBytes(),
                    choice.words());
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
        try (LockedDataDirectory stopped = LockedDataDirectory.toRead(disk, directory)) {
            DataDirectoryReport reading = stopped.reading(disk);
            sayDamage(reading);
            return backUp(reading);
        } catch (FileAlreadyExistsException e) {
            throw new OfflineException(AgentExitCode.REFUSED, archive + " already exists", "choose another file name");
        } catch (SnapshotInvalidException | WalCorruptException | BackupInvalidException e) {
            throw new OfflineException(
                    AgentExitCode.DAMAGED,
                    e.getMessage(),
                    "raftkv-agent offline check " + directory + " to list all corruption");
        }
    }

    private AgentExitCode backUp(DataDirectoryReport reading) throws IOException {
        OfflineBackupPlan choice = OfflineBackupPlan.of(disk, reading, wholeLog);
        BackupSummary backup = BackupSummary.of(choice);
        if (dryRun) {
            print("OfflineBackup", backup, backup.lines());
            return AgentExitCode.OK;
        }
        try (OfflineBackupFiles material = OfflineBackupFiles.of(disk, choice, workDirectory.path())) {
            PreparedBackup prepared =
                    PreparedBackup.of(disk, material.source(), Clock.systemUTC().instant());
            if (archive.equals(STANDARD_OUTPUT)) {
                try (OutputStream out =
                        new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), BUFFER_BYTES)) {
                    prepared.writeTo(out, BackupProgress.NONE);
                }
                return AgentExitCode.OK;
            }
            WrittenArchive written =
                    new BackupWriter(disk, Clock.systemUTC()).write(prepared, archive, BackupProgress.NONE);
            print("OfflineBackup", backup, backup.lines().field("archive", written.archive()));
            return AgentExitCode.OK;
        }
    }

    /**
     * What a backup of a stopped node contains: the newest intact snapshot, and the log after it. From a cluster member
     * it takes only entries known to be committed. Later ones may belong to an attempt that the other members have
     * replaced.
     *
     * @param alone whether the node was the only voter, so that all of its log is committed
     * @param base the snapshot to start from, or the beginning of the log if there is none
     * @param lastIndex of the last entry that is taken
     * @param leftOut entries after it that this node holds
     */
    record OfflineBackupPlan(
            DataDirectoryReport reading, boolean alone, ReplayBase base, long lastIndex, long leftOut) {
        private record Candidate(ReplayBase base, long last) {
            static final Comparator<Candidate> BEST = Comparator.comparingLong(Candidate::last)
                    .thenComparing(candidate -> candidate.base().index())
                    .reversed();
        }

        /** @param wholeLog also take entries that are not known to be committed */
        static OfflineBackupPlan of(Disk disk, DataDirectoryReport reading, boolean wholeLog) throws IOException {
            requireWholeLog(reading);
            RecoverableRange reach = RecoverableRange.of(reading);
            long limit = wholeLog ? Long.MAX_VALUE : reach.knownCommitted();
            List<Candidate> candidates = reach.reachOfBases().entrySet().stream()
                    .map(each -> new Candidate(each.getKey(), Math.min(each.getValue(), limit)))
                    .filter(candidate -> candidate.last() > 0)
                    .sorted(Candidate.BEST)
                    .toList();
            for (Candidate candidate : candidates) {
                if (isWhole(disk, candidate.base())) {
                    long highest = reach.highest().orElse(0L);
                    return new OfflineBackupPlan(
                            reading,
                            reading.isLoneVoter(),
                            candidate.base(),
                            candidate.last(),
                            highest - candidate.last());
                }
            }
            if (candidates.isEmpty() && reach.highest().orElse(0L) > 0) {
                throw new OfflineException(
                        AgentExitCode.REFUSED,
                        reading.path()
                                + " belongs to a member that never created a snapshot. Only the other members know"
                                + " which entries of its log are committed",
                        "back up the running cluster, or add --whole-log to include every entry");
            }
            throw RebuiltState.damaged(
                    reading, reading.path() + " has no intact snapshot, and its log does not start at entry 1");
        }

        /** A backup up to the damage would contain old data, and nobody who finds the archive later would know. */
        private static void requireWholeLog(DataDirectoryReport reading) throws OfflineException {
            if (reading.identity().isPresent()
                    && reading.log().isEmpty()
                    && reading.refusal().isPresent()) {
                throw new OfflineException(
                        AgentExitCode.DAMAGED,
                        "this node's log is missing: " + reading.refusal().get().reason(),
                        reading.refusal().get().remedy());
            }
            Optional<WalVerdict> damage = reading.log().map(WalReport::verdict).filter(verdict -> !verdict.usable());
            if (damage.isPresent()) {
                throw new OfflineException(
                        AgentExitCode.DAMAGED,
                        "the log is corrupt: " + damage.get().describe(),
                        "raftkv-agent offline repair --to DIR " + reading.path()
                                + " to copy what is still readable into DIR, then back up DIR");
            }
        }

        private static boolean isWhole(Disk disk, ReplayBase base) throws IOException {
            Optional<Path> snapshot = base.snapshot().map(PublishedSnapshot::directory);
            return snapshot.isEmpty() || SnapshotVerification.FULL.isPassedBy(disk, snapshot.get());
        }

        /** At least the size of the files in the archive. */
        long sizeBytes() {
            long log = reading.log().map(WalReport::segments).orElse(List.of()).stream()
                    .mapToLong(SegmentInfo::sizeBytes)
                    .sum();
            return log
                    + base.snapshot().map(found -> found.manifest().sizeBytes()).orElse(log);
        }

        /** How much of the node's data it contains, for people. */
        String words() {
            String end = "up to index " + lastIndex;
            if (leftOut > 0) {
                return end + ", the last entry known to be committed; " + leftOut
                        + " later entries are left out, because only the other members know whether they are committed"
                        + " (--whole-log includes them)";
            }
            return end + (alone ? ", all entries: the node ran standalone" : ", all of the node's entries");
        }
    }

    /**
     * The files for a backup of a stopped node. An archive starts with a snapshot. If the node never made one, it is
     * made here, in a temporary directory that is deleted on close.
     */
    record OfflineBackupFiles(BackupSource source, Optional<TemporaryDirectory> built) implements AutoCloseable {
        private static final String MAKER = "raftkv-agent offline backup";

        /**
         * Reads every key of the state that is backed up.
         *
         * @param workDirectory where states are rebuilt
         * @throws OfflineException if the keys do not match what the state says about itself
         */
        static OfflineBackupFiles of(Disk disk, OfflineBackupPlan choice, Path workDirectory) throws IOException {
            Optional<PublishedSnapshot> snapshot = choice.base().snapshot();
            if (snapshot.isEmpty()) {
                return built(disk, choice, workDirectory);
            }
            try (RebuiltState state =
                    RebuiltState.of(disk, choice.reading(), choice.base(), choice.lastIndex(), workDirectory)) {
                state.verifiedTotals(choice.reading());
                return new OfflineBackupFiles(
                        source(choice, snapshot.get().directory(), state.header()), Optional.empty());
            }
        }

        private static OfflineBackupFiles built(Disk disk, OfflineBackupPlan choice, Path workDirectory)
                throws IOException {
            TemporaryDirectory directory = TemporaryDirectory.in(workDirectory, disk, "raftkv-offline-");
            try (DisposableState state =
                    DisposableState.empty(disk, directory.path().resolve("state"), RebuiltState.OPTIONS)) {
                StateHeader header =
                        WalReplayer.run(disk, choice.reading().path(), choice.lastIndex(), new KvStateMachine(state));
                Check.invariant(StateTotals.of(state).matches(header), "the rebuilt state does not match its header");
                SnapshotPublisher publisher = new SnapshotPublisher(disk, new SnapshotStore(disk, directory.path()));
                PublishedSnapshot snapshot = publisher.create(state, origin(disk, choice.reading(), header));
                return new OfflineBackupFiles(source(choice, snapshot.directory(), header), Optional.of(directory));
            } catch (IOException | RuntimeException e) {
                directory.close();
                throw e;
            }
        }

        private static SnapshotOrigin origin(Disk disk, DataDirectoryReport reading, StateHeader header)
                throws IOException {
            ReplayedMemberRecords records = ReplayedMemberRecords.of(disk, reading);
            List<SnapshotMember> members = OfflineNodeReport.members(reading, records).stream()
                    .map(member -> new SnapshotMember(
                            member.name(), member.address(), records.httpOf(member.address()), member.suffrage()))
                    .toList();
            UUID clusterId = reading.clusterId()
                    .orElseThrow(() -> RebuiltState.damaged(
                            reading, reading.path() + " does not record which cluster it belongs to"));
            return new SnapshotOrigin(clusterId, header.epoch(), MAKER, state -> members);
        }

        private static BackupSource source(OfflineBackupPlan choice, Path snapshot, StateHeader end) {
            ArchivedState state = new ArchivedState(
                    end.applied().index(), end.keyCount(), end.hash().toHex());
            return new BackupSource(
                    new BackupStart.Snapshot(snapshot), choice.reading().path(), state, MAKER);
        }

        @Override
        public void close() throws IOException {
            if (built.isPresent()) {
                built.get().close();
            }
        }
    }
}
