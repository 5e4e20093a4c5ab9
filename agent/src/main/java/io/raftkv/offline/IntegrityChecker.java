package io.raftkv.offline;

import io.raftkv.api.HealthProblem;
import io.raftkv.command.CommandCodec;
import io.raftkv.command.CommandFormatException;
import io.raftkv.disk.Disk;
import io.raftkv.node.bootstrap.DataDirectoryReport;
import io.raftkv.node.bootstrap.ReplaceRemedy;
import io.raftkv.node.bootstrap.StoredIdentity;
import io.raftkv.raft.GroupConfiguration;
import io.raftkv.rocks.RocksKeySpace;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotCandidate;
import io.raftkv.snapshot.SnapshotStore;
import io.raftkv.snapshot.SnapshotVerificationLevel;
import io.raftkv.statemachine.KeySpaceException;
import io.raftkv.statemachine.KeySpaceView;
import io.raftkv.statemachine.StateTotals;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntryType;
import io.raftkv.wal.WalReport;
import io.raftkv.wal.WalScanner;
import io.raftkv.wal.WalVerdict;
import io.raftkv.wal.WalVerifier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Verifies every byte that a node needs and reports all problems. Skips {@code state/} and {@code raft/snapshot/},
 * which are rebuilt at startup.
 */
final class IntegrityChecker {
    private static final String SNAPSHOT = "SNAPSHOT_DAMAGED";

    private final Disk disk;
    private final DataDirectoryReport directoryReport;
    private final String restoreRemedy;
    private final List<IntegrityFinding> findings = new ArrayList<>();

    private IntegrityChecker(Disk disk, DataDirectoryReport directoryReport) {
        this.disk = disk;
        this.directoryReport = directoryReport;
        String nodeId = directoryReport.identity().map(StoredIdentity::nodeId).orElse("NODE");
        this.restoreRemedy =
                "in a cluster, " + ReplaceRemedy.of(nodeId) + ". If the node runs standalone, restore a backup";
    }

    /** @throws IOException if a directory cannot be listed; a file that cannot be read is a finding */
    static IntegrityReport of(Disk disk, DataDirectoryReport directoryReport) throws IOException {
        IntegrityChecker check = new IntegrityChecker(disk, directoryReport);
        check.raft();
        check.checkPublishedMarker();
        check.checkWal();
        for (SnapshotCandidate snapshot : directoryReport.snapshots()) {
            check.snapshot(snapshot);
        }
        check.checkConsistency();
        return new IntegrityReport(
                directoryReport.path().toString(),
                directoryReport.snapshots().size(),
                directoryReport.log().map(report -> report.segments().size()).orElse(0),
                List.copyOf(check.findings));
    }

    private void raft() throws IOException {
        Path raft = directoryReport.path().resolve("raft");
        if (directoryReport.identity().isPresent()) {
            return;
        }
        if (disk.exists(raft)) {
            add(
                    IntegritySeverity.DAMAGE,
                    "VOTE_LOST",
                    raft,
                    null,
                    directoryReport.raftText(),
                    "a node that has lost its vote must not vote again: " + restoreRemedy);
        } else {
            add(
                    IntegritySeverity.NOTE,
                    "NO_MEMBER",
                    raft,
                    null,
                    "missing: this directory does not belong to a member",
                    "");
        }
    }

    /**
     * Checks the {@code checkPublishedMarker} file. Only a bootstrap node needs it, to identify the snapshot that an
     * operator restored.
     */
    private void checkPublishedMarker() throws IOException {
        SnapshotStore store = new SnapshotStore(disk, directoryReport.path());
        boolean needed = directoryReport.identity().isEmpty()
                && directoryReport.snapshots().size() > 1;
        store.markerDamage()
                .ifPresent(problem -> add(
                        needed ? IntegritySeverity.DAMAGE : IntegritySeverity.WARNING,
                        "MARK_DAMAGED",
                        directoryReport.path().resolve("published"),
                        null,
                        problem,
                        needed
                                ? "keep only the snapshot that you want in snapshots/, or delete this file to use the"
                                        + " newest one"
                                : "nothing to do: the next start verifies all snapshots and writes this file again"));
    }

    private void checkWal() throws IOException {
        Optional<UUID> expected = directoryReport.identity().map(StoredIdentity::clusterId);
        for (WalVerdict verdict : WalVerifier.verify(disk, directoryReport.path(), expected)) {
            if (verdict instanceof WalVerdict.Fault fault) {
                add(
                        IntegritySeverity.DAMAGE,
                        "LOG_DAMAGED",
                        fault.file(),
                        fault.offsetBytes(),
                        fault.reason(),
                        restoreRemedy);
            } else if (verdict instanceof WalVerdict.TornTail torn) {
                add(
                        IntegritySeverity.NOTE,
                        "TORN_TAIL",
                        torn.file(),
                        torn.offsetBytes(),
                        "torn tail of " + torn.lengthBytes() + " bytes: never acknowledged, removed at the next start",
                        "");
            }
        }
        new WalScanner(disk, directoryReport.path()).run(this::checkContent);
        directoryReport.log().ifPresent(this::checkWalEpoch);
    }

    /** Checks that this version can decode the entry, which a valid checksum does not guarantee. */
    private void checkContent(WalEntry entry, Path file, long offset, long length) {
        try {
            if (entry.type() == WalEntryType.DATA) {
                CommandCodec.decode(entry.payload());
            } else if (entry.type() == WalEntryType.CONFIGURATION) {
                GroupConfiguration.decode(entry.payload());
            }
        } catch (CommandFormatException | IllegalArgumentException e) {
            add(
                    IntegritySeverity.DAMAGE,
                    "ENTRY_NOT_UNDERSTOOD",
                    file,
                    offset,
                    "entry " + entry.index() + ": " + e.getMessage(),
                    "if a newer version wrote it, run that version. Otherwise: " + restoreRemedy);
        }
    }

    private void checkWalEpoch(WalReport report) {
        directoryReport
                .identity()
                .ifPresent(identity -> report.segments().stream()
                        .filter(segment -> segment.epoch() > identity.epoch())
                        .forEach(segment -> add(
                                IntegritySeverity.DAMAGE,
                                "LATER_EPOCH",
                                segment.file(),
                                null,
                                "was written in epoch " + segment.epoch() + ", but raft/identity is from epoch "
                                        + identity.epoch(),
                                "raft/ is older than the log. Put back the raft/ that belongs to this log. Otherwise: "
                                        + restoreRemedy)));
    }

    private void snapshot(SnapshotCandidate found) {
        boolean chosen = directoryReport.isChosen(found);
        IntegritySeverity severity = chosen ? IntegritySeverity.DAMAGE : IntegritySeverity.WARNING;
        String remedy = chosen
                ? restoreRemedy
                : "the node starts without it; move it away when you are sure that you do not need it";
        try {
            List<String> problems = SnapshotVerificationLevel.FULL.problems(disk, found.directory());
            problems.forEach(problem -> add(severity, SNAPSHOT, found.directory(), null, problem, remedy));
            if (problems.isEmpty() && found.isUsable()) {
                checkContent(found.snapshot().get())
                        .ifPresent(problem -> add(severity, SNAPSHOT, found.directory(), null, problem, remedy));
            } else if (problems.isEmpty()) {
                add(severity, SNAPSHOT, found.directory(), null, found.problem(), remedy);
            }
        } catch (IOException e) {
            add(severity, SNAPSHOT, found.directory(), null, "cannot be read: " + e, remedy);
        }
    }

    /** Returns a problem if the snapshot's keys do not match its manifest. */
    private static Optional<String> checkContent(PublishedSnapshot snapshot) {
        try (KeySpaceView view = RocksKeySpace.openReadOnly(snapshot.directory())) {
            Optional<String> mismatch = snapshot.manifest().findMismatch(view.header());
            if (mismatch.isPresent()) {
                return mismatch;
            }
            StateTotals totals = StateTotals.of(view);
            return totals.matches(view.header())
                    ? Optional.empty()
                    : Optional.of("it has " + totals.keyCount() + " keys with hash "
                            + totals.hash().toHex() + ", but its header says "
                            + view.header().keyCount() + " with "
                            + view.header().hash().toHex());
        } catch (KeySpaceException e) {
            return Optional.of(e.getMessage());
        }
    }

    /**
     * Checks for inconsistencies between intact files, such as a missing log or one that does not continue the
     * snapshot.
     */
    private void checkConsistency() {
        boolean explained = findings.stream().anyMatch(finding -> finding.severity() == IntegritySeverity.DAMAGE);
        if (directoryReport.refusal().isPresent() && !explained) {
            add(
                    IntegritySeverity.DAMAGE,
                    "START_REFUSED",
                    directoryReport.path(),
                    null,
                    directoryReport.refusal().get().reason(),
                    directoryReport.refusal().get().remedy());
        }
    }

    private void add(IntegritySeverity severity, String code, Path file, Long offset, String problem, String remedy) {
        findings.add(new IntegrityFinding(severity, file.toString(), offset, new HealthProblem(code, problem, remedy)));
    }
}
