package io.raftkv.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.backup.BackupInvalidException;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.BackupVerifier;
import io.raftkv.command.Lineage;
import io.raftkv.command.LogPosition;
import io.raftkv.command.StateHeader;
import io.raftkv.disk.LocalDisk;
import io.raftkv.node.bootstrap.NodeIncarnation;
import io.raftkv.node.bootstrap.PreparedNode;
import io.raftkv.node.bootstrap.StartingNode;
import io.raftkv.node.cluster.LeaderTracker;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.NotServingReason;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.wal.Wal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a backup contains exactly the applied entries, and that a fenced node serves no backup. */
final class BackupServiceTest {
    private static final int UNCOMMITTED = 7;

    @TempDir
    private Path directory;

    private final ServingGate gate = new ServingGate();
    private NodeIncarnation nodeIncarnation;
    private Optional<PublishedSnapshot> newest = Optional.empty();
    private Supplier<StateHeader> state;
    private BackupService backups;
    private Path archive;

    private Wal wal;
    private DiskReserveGuard reserve;

    @BeforeEach
    void start() throws Exception {
        archive = directory.resolve("archive");
        StartingNode node = new StartingNode(directory.resolve("data"), "node1", "raft.bootstrap=true");
        PreparedNode prepared = node.start();
        nodeIncarnation = new NodeIncarnation(prepared, 1);
        nodeIncarnation.write("in-the-snapshot", 300);
        PublishedSnapshot snapshot = nodeIncarnation.snapshot();
        nodeIncarnation.write("in-the-log", 100);
        StateHeader applied = nodeIncarnation.header();
        state = () -> applied;
        nodeIncarnation.write("not-applied", UNCOMMITTED);
        FakeBackupEngine engine = new FakeBackupEngine(
                nodeIncarnation.appliedIndex() - UNCOMMITTED, () -> newest = Optional.of(snapshot));
        wal = prepared.wal().wal();
        reserve = new DiskReserveGuard("node1", new LocalDisk(), directory, Long.MAX_VALUE);
        backups = new BackupService(
                FakeBackupEngine.parts(directory.resolve("data"), prepared),
                engine,
                () -> state.get(),
                () -> Lineage.UNKNOWN,
                () -> newest,
                gate,
                new LeaderTracker(engine, new MemberRecordCache()),
                reserve);
    }

    @AfterEach
    void stop() throws IOException {
        nodeIncarnation.close();
    }

    @Test
    void shouldIncludeOnlyAppliedEntries() throws IOException {
        LogPosition last;
        try (OutgoingBackup backup = backups.prepare(ReadConsistency.LINEARIZABLE, Optional.empty())) {
            last = backup.last();
            try (var target = Files.newOutputStream(archive)) {
                backup.writeTo(target, true, () -> 0);
            }
        }
        assertThat(last.index()).isEqualTo(nodeIncarnation.appliedIndex() - UNCOMMITTED);
        assertThat(new BackupVerifier(new LocalDisk())
                        .verify(archive, BackupProgressListener.NONE)
                        .last())
                .isEqualTo(last);
    }

    /** The other members have committed an entry that this node has not written to its own log yet. */
    @Test
    void shouldWaitForLogWhenStateIsAhead() throws Exception {
        StateHeader ahead = stateAheadOfLog();
        assertThatThrownBy(() -> {
                    state = () -> ahead;
                    backups.prepare(ReadConsistency.STALE, Optional.empty());
                })
                .isInstanceOfSatisfying(
                        ApiException.class,
                        refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.NOT_READY));

        List<CompletableFuture<Void>> written = new ArrayList<>();
        state = () -> {
            written.add(CompletableFuture.runAsync(this::writeOne));
            return ahead;
        };
        try (OutgoingBackup backup = backups.prepare(ReadConsistency.STALE, Optional.empty())) {
            assertThat(backup.last()).isEqualTo(ahead.applied());
        }
        written.forEach(CompletableFuture::join);
    }

    private StateHeader stateAheadOfLog() {
        LogPosition last = nodeIncarnation.header().applied();
        return nodeIncarnation.header().withApplied(new LogPosition(last.term(), last.index() + 1));
    }

    private void writeOne() {
        try {
            nodeIncarnation.write("late", 1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void shouldAbortBackupWhenFenced() throws IOException {
        ByteArrayOutputStream written = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                gate.close(
                        NotServingReason.SUPERSEDED,
                        new HealthProblem(HealthProblem.SUPERSEDED, "the cluster went on without this node"));
                super.write(bytes, offset, length);
            }
        };
        try (OutgoingBackup backup = backups.prepare(ReadConsistency.STALE, Optional.empty())) {
            assertThatThrownBy(() -> backup.writeTo(written, true, () -> 0))
                    .isInstanceOfSatisfying(
                            ApiException.class,
                            refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.SUPERSEDED));
        }
        Files.write(archive, written.toByteArray());
        assertThatThrownBy(() -> new BackupVerifier(new LocalDisk()).verify(archive, BackupProgressListener.NONE))
                .isInstanceOf(BackupInvalidException.class);
    }

    @Test
    void shouldNotStartBackupWhileFenced() {
        gate.close(NotServingReason.DIVERGED, new HealthProblem(HealthProblem.DIVERGED, "its state differs"));
        assertThatThrownBy(() -> backups.prepare(ReadConsistency.STALE, Optional.empty()))
                .hasMessageContaining("its state differs");
        gate.open(NotServingReason.DIVERGED);
        gate.close(NotServingReason.STARTING, new HealthProblem(HealthProblem.STARTING, "this node is starting"));
        assertThatThrownBy(() -> backups.prepare(ReadConsistency.STALE, Optional.empty()))
                .hasMessageContaining("starting");
    }

    /**
     * A slow download can retain WAL segments for hours. The node needs the space, and another node can serve the
     * backup.
     */
    @Test
    void shouldAbortBackupWhenDiskRunsLow() throws IOException {
        try (OutgoingBackup backup = backups.prepare(ReadConsistency.STALE, Optional.empty())) {
            // The reserve exceeds any disk. The backup continues until it alone retains a WAL segment.
            reserve.measure();
            backup.writeTo(OutputStream.nullOutputStream(), true, () -> 0);
            nodeIncarnation.write("more-than-a-segment", 1500);
            wal.truncatePrefix(wal.lastIndex());

            assertThatThrownBy(() -> backup.writeTo(OutputStream.nullOutputStream(), true, () -> 0))
                    .isInstanceOfSatisfying(
                            ApiException.class,
                            refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.NO_SPACE));
        }
    }
}
