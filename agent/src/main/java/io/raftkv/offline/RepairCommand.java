package io.raftkv.offline;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import io.raftkv.disk.Disk;
import io.raftkv.disk.DiskFile;
import io.raftkv.node.bootstrap.DataDirectoryReport;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotCandidate;
import io.raftkv.snapshot.SnapshotFileEntry;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.snapshot.SnapshotVerificationLevel;
import io.raftkv.wal.WalSalvager;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code raftkv-agent offline repair}, which copies the intact data from a corrupt data directory into a new
 * one.
 */
@Command(
        name = "repair",
        description = {
            "Copy the intact data from a corrupt data directory into a new one.",
            "Copies a snapshot and the WAL after it, up to the first corrupt entry. The original"
                    + " directory is not modified.",
            "The copy has no raft/, so an agent that starts on it bootstraps a new epoch. This prevents"
                    + " a node that may have lost entries from voting under its previous identity."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:copied; with --dry-run: it can be copied",
            "6:the target already exists, or there is too little space for it",
            "11:nothing can be salvaged"
        },
        footerHeading = "%nExamples:%n",
        footer = {"  raftkv-agent offline repair --to /var/lib/raftkv-repaired /var/lib/raftkv"})
final class RepairCommand extends OfflineSubcommand {
    @Mixin
    private WorkDirOption workDirectory;

    @Option(
            names = "--to",
            paramLabel = "DIR",
            required = true,
            description = "The new directory; it must not exist yet.")
    private Path target;

    @Option(names = "--dry-run", description = "Show what can be salvaged, and write nothing.")
    private boolean dryRun;

    @Parameters(paramLabel = "DATA_DIR", description = "Data directory of a stopped node.")
    private Path directory;

    @Override
    AgentExitCode run() throws IOException {
        try (LockedDataDirectory stopped = LockedDataDirectory.openForReading(disk, directory)) {
            return repair(stopped.inspect(disk));
        }
    }

    private AgentExitCode repair(DataDirectoryReport report) throws IOException {
        SalvagePlan salvage = SalvagePlan.of(disk, report);
        List<IntegrityFinding> notSaved = IntegrityChecker.of(disk, report).findings().stream()
                .filter(finding -> finding.severity() != IntegritySeverity.NOTE)
                .toList();
        SalvageWriter copy = new SalvageWriter(disk, target, sizeBytes(disk, report.path(), salvage));
        if (dryRun) {
            RepairReport plan = RepairReport.of(report.path(), salvage, notSaved, null, null);
            print("Repair", plan, plan.lines());
            return AgentExitCode.OK;
        }
        copy.write(salvage);
        // Verify the copy by rebuilding its state and counting every key.
        StateHashReport hashReport = StateHashReport.at(
                disk, DataDirectoryReport.of(disk, target), null, List.of(), workDirectory.path(), 0, 0, reached -> {});
        RepairReport done = RepairReport.of(report.path(), salvage, notSaved, target.toString(), hashReport);
        print("Repair", done, done.lines());
        printError("To restore the cluster from it: " + command("tar czf repaired.tar.gz -C %s .", target)
                + " and then raftkvctl restore run repaired.tar.gz. Or start one agent on it with raft.bootstrap: true."
                + (notSaved.isEmpty() ? "" : " A newer backup or another member may have more data."));
        return AgentExitCode.OK;
    }

    /** Returns an upper bound on the copy's size: the current size of the snapshot and the WAL. */
    private static long sizeBytes(Disk disk, Path directory, SalvagePlan salvage) throws IOException {
        long bytes = salvage.snapshot()
                .map(snapshot -> snapshot.manifest().sizeBytes())
                .orElse(0L);
        for (Path file : disk.list(directory)) {
            if (file.toString().endsWith(".wal")) {
                try (var opened = disk.openForReading(file)) {
                    bytes += opened.size();
                }
            }
        }
        return bytes;
    }

    /**
     * Reports the data that {@code offline repair} could and could not salvage.
     *
     * @param copy the new directory, or {@code null} in a dry run
     * @param snapshotIndex the snapshot's index, or 0 if the log is used from its first entry
     * @param lastStampMillis the leader's timestamp of the last salvaged entry, or 0 if no entry has one
     * @param keyCount the key count of the state rebuilt from the copy, or {@code null} in a dry run
     * @param notSaved all corruption in the original, with files and offsets
     */
    record RepairReport(
            String dataDir,
            String copy,
            String clusterId,
            long snapshotIndex,
            long lastIndex,
            long lastTerm,
            long lastStampMillis,
            Long keyCount,
            String stateHash,
            List<IntegrityFinding> notSaved) {
        RepairReport {
            notSaved = List.copyOf(notSaved);
        }

        /**
         * @param hashReport the hash and totals of the copied state; like {@code copy}, {@code null} if there is no
         *     copy yet
         */
        static RepairReport of(
                Path dataDir,
                SalvagePlan salvage,
                List<IntegrityFinding> notSaved,
                String copy,
                StateHashReport hashReport) {
            return new RepairReport(
                    dataDir.toString(),
                    copy,
                    salvage.clusterId().toString(),
                    salvage.afterIndex(),
                    salvage.log().lastIndex(),
                    salvage.log().lastTerm(),
                    Math.max(salvage.log().lastStampMillis(), hashReport == null ? 0 : hashReport.stampMillis()),
                    hashReport == null ? null : hashReport.keyCount(),
                    hashReport == null ? null : hashReport.stateHash(),
                    notSaved);
        }

        TextOutputBuilder lines() {
            TextOutputBuilder textOutputBuilder = new TextOutputBuilder()
                    .field(copy == null ? "would copy" : "copied", dataDir)
                    .field("to", copy)
                    .field("cluster", clusterId)
                    .field("snapshot", snapshotIndex == 0 ? "none" : "at index " + snapshotIndex)
                    .field(
                            "log",
                            lastIndex == snapshotIndex
                                    ? "nothing after the snapshot"
                                    : "entries " + (snapshotIndex + 1) + " to " + lastIndex)
                    .field("reaches", "index " + lastIndex + ", term " + lastTerm)
                    .field("time", TextOutputBuilder.time(lastStampMillis))
                    .field("keys", keyCount)
                    .field("state hash", stateHash);
            if (!notSaved.isEmpty()) {
                textOutputBuilder.line("").line("Not salvaged, starting at these locations:");
                notSaved.forEach(finding -> textOutputBuilder.line("  " + finding.file()
                        + (finding.offset() == null ? "" : " at byte " + finding.offset()) + ": " + finding.problem()));
            }
            return textOutputBuilder;
        }
    }

    /**
     * The newest verifiable state in a corrupt data directory: an intact snapshot and the log after it, up to the first
     * corruption.
     *
     * @param snapshot the snapshot, or empty if the log is used from its first entry
     */
    record SalvagePlan(UUID clusterId, Optional<PublishedSnapshot> snapshot, WalSalvager log) {
        /** Orders by epoch and then as Raft compares logs. Ties go to the candidate with less to replay. */
        private static final Comparator<SalvagePlan> FURTHEST = Comparator.comparing(SalvagePlan::epoch)
                .thenComparing(salvage -> salvage.log.lastTerm())
                .thenComparing(salvage -> salvage.log.lastIndex())
                .thenComparing(SalvagePlan::afterIndex);

        /** @throws OfflineException if nothing can be salvaged */
        static SalvagePlan of(Disk disk, DataDirectoryReport report) throws IOException {
            List<SalvagePlan> candidates = new ArrayList<>();
            for (SnapshotCandidate found : report.snapshots()) {
                if (found.isUsable() && SnapshotVerificationLevel.FULL.isValid(disk, found.directory())) {
                    SnapshotManifest manifest = found.snapshot().get().manifest();
                    candidates.add(new SalvagePlan(
                            manifest.clusterId(),
                            found.snapshot(),
                            WalSalvager.after(
                                    disk, report.path(), manifest.clusterId(), manifest.index(), manifest.term())));
                }
            }
            if (report.clusterId().isPresent()) {
                UUID clusterId = report.clusterId().get();
                WalSalvager fromTheBeginning = WalSalvager.after(disk, report.path(), clusterId, 0, 0);
                if (fromTheBeginning.lastIndex() > 0) {
                    candidates.add(new SalvagePlan(clusterId, Optional.empty(), fromTheBeginning));
                }
            }
            return candidates.stream()
                    .max(FURTHEST)
                    .orElseThrow(() -> new OfflineException(
                            AgentExitCode.DAMAGED,
                            "nothing can be salvaged from " + report.path()
                                    + ": no snapshot is intact, and the log cannot be read from entry 1 on",
                            "restore a backup, or use the data directory of another member"));
        }

        long afterIndex() {
            return snapshot.map(found -> found.manifest().index()).orElse(0L);
        }

        private long epoch() {
            return snapshot.map(found -> found.manifest().epoch()).orElse(0L);
        }
    }

    /**
     * Writes the salvaged data to a new directory, which is renamed into place once it is complete and fsynced. The
     * corrupt directory is only read, and shares no files with the copy.
     */
    static final class SalvageWriter {
        private static final long SEGMENT_BYTES = 64L << 20;
        private static final int BUFFER_BYTES = 1 << 20;

        private final Disk disk;
        private final StagedDirectory target;

        /** @throws OfflineException if the target exists, or there is too little disk space */
        SalvageWriter(Disk disk, Path requested, long neededBytes) throws IOException {
            this.disk = disk;
            Path path = requested.toAbsolutePath().normalize();
            if (disk.exists(path)) {
                throw new OfflineException(
                        AgentExitCode.REFUSED, path + " already exists", "choose a directory that does not exist yet");
            }
            target = StagedDirectory.of(disk, path);
            long usable = disk.usableBytes(path.getParent());
            if (usable < neededBytes) {
                throw new OfflineException(
                        AgentExitCode.REFUSED,
                        "the copy needs up to " + neededBytes + " bytes, but only " + usable + " are free at "
                                + path.getParent(),
                        "choose a directory on a larger file system");
            }
        }

        /** Writes the copy, which is durable under its final name when this method returns. */
        void write(SalvagePlan salvage) throws IOException {
            target.create(part -> write(salvage, part));
        }

        private void write(SalvagePlan salvage, Path part) throws IOException {
            salvage.log().copyTo(part, SEGMENT_BYTES);
            if (salvage.snapshot().isPresent()) {
                copy(salvage.snapshot().get(), part);
            }
            disk.syncDirectory(part);
        }

        private void copy(PublishedSnapshot snapshot, Path part) throws IOException {
            Path copy = part.resolve("snapshots").resolve(snapshot.directory().getFileName());
            disk.createDirectories(copy);
            copy(snapshot.directory(), copy, SnapshotManifest.FILE_NAME);
            for (SnapshotFileEntry entry : snapshot.manifest().files()) {
                copy(snapshot.directory(), copy, entry.name());
            }
            disk.syncDirectory(copy);
            disk.syncDirectory(copy.getParent());
            SnapshotVerificationLevel.FULL.verify(disk, copy);
        }

        private void copy(Path from, Path to, String name) throws IOException {
            try (DiskFile source = disk.openForReading(from.resolve(name));
                    DiskFile copied = disk.create(to.resolve(name))) {
                long size = source.size();
                long done = 0;
                while (done < size) {
                    ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(BUFFER_BYTES, size - done));
                    while (buffer.hasRemaining() && source.read(buffer, done + buffer.position()) >= 0) {
                        continue;
                    }
                    copied.write(buffer.flip(), done);
                    done += buffer.limit();
                    if (buffer.limit() == 0) {
                        throw new IOException(from.resolve(name) + " became shorter while it was being read");
                    }
                }
                copied.sync();
            }
        }
    }
}
