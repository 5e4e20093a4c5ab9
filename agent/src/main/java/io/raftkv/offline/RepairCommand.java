package io.raftkv.offline;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import io.raftkv.disk.Disk;
import io.raftkv.disk.DiskFile;
import io.raftkv.node.bootstrap.DataDirectoryReport;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotCandidate;
import io.raftkv.snapshot.SnapshotFileEntry;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.snapshot.SnapshotVerification;
import io.raftkv.wal.WalSalvage;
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

/** {@code raftkv-agent offline repair}. */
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
        // The proof: the copy can be rebuilt into a state, counted key by key.
        StateHashReport hashReport =
                StateHashReport.at(disk, DataDirectoryReport.of(disk, target), null, workDirectory.path(), 0, 0);
        RepairReport done = RepairReport.of(report.path(), salvage, notSaved, target.toString(), hashReport);
        print("Repair", done, done.lines());
        printError("To restore the cluster from it: tar czf repaired.tar.gz -C " + target
                + " . and then raftkvctl restore run repaired.tar.gz. Or start one agent on it with raft.bootstrap: true."
                + (notSaved.isEmpty() ? "" : " A newer backup or another member may have more data."));
        return AgentExitCode.OK;
    }

    /** At most the size of snapshot and log now. */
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
     * What {@code offline repair} saved, and what it could not.
     *
     * @param copy {@code null} while it is only a plan
     * @param snapshotIndex 0 where the log was whole from its first entry on
     * @param lastStampMillis leader's time of the last entry saved; 0 when none carries one
     * @param keyCount of the state rebuilt from the copy; {@code null} while it is only a plan
     * @param notSaved every damage of the original, with file and offset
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

        /** @param hashReport of the state in the copy; {@code null}, like {@code copy}, as long as there is none */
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
     * The newest state that a damaged data directory can still prove: an intact snapshot, and the log after it up to
     * the first fault.
     *
     * @param snapshot empty where the log is whole from its first entry on
     */
    record SalvagePlan(UUID clusterId, Optional<PublishedSnapshot> snapshot, WalSalvage log) {
        /** By epoch, then as Raft compares logs. If two reach the same entry, the one with less to replay. */
        private static final Comparator<SalvagePlan> FURTHEST = Comparator.comparing(SalvagePlan::epoch)
                .thenComparing(salvage -> salvage.log.lastTerm())
                .thenComparing(salvage -> salvage.log.lastIndex())
                .thenComparing(SalvagePlan::afterIndex);

        /** @throws OfflineException if nothing can be saved here */
        static SalvagePlan of(Disk disk, DataDirectoryReport report) throws IOException {
            List<SalvagePlan> candidates = new ArrayList<>();
            for (SnapshotCandidate found : report.snapshots()) {
                if (found.isUsable() && SnapshotVerification.FULL.isValid(disk, found.directory())) {
                    SnapshotManifest manifest = found.snapshot().get().manifest();
                    candidates.add(new SalvagePlan(
                            manifest.clusterId(),
                            found.snapshot(),
                            WalSalvage.after(
                                    disk, report.path(), manifest.clusterId(), manifest.index(), manifest.term())));
                }
            }
            if (report.clusterId().isPresent()) {
                UUID clusterId = report.clusterId().get();
                WalSalvage fromTheBeginning = WalSalvage.after(disk, report.path(), clusterId, 0, 0);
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
     * Writes what can be saved into a new directory, which gets its name only when it is complete and forced to disk.
     * The damaged directory is only read, and shares no files with the copy.
     */
    static final class SalvageWriter {
        private static final long SEGMENT_BYTES = 64L << 20;
        private static final int BUFFER_BYTES = 1 << 20;

        private final Disk disk;
        private final StagedDirectory target;

        /** @throws OfflineException if there is something under that name, or too little space for it */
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

        /** Durable under its name when this returns. */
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
            SnapshotVerification.FULL.verify(disk, copy);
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
