package io.raftkv.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.node.ManualSnapshotCreator.SnapshotResult;
import io.raftkv.raft.ProposalRejectedException;
import io.raftkv.raft.ProposalRejectionReason;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests manual snapshots, which must include acknowledged writes because operators copy them as backups. */
final class ManualSnapshotCreatorTest {
    private final AtomicInteger snapshots = new AtomicInteger();
    private final FakeBackupEngine engine = new FakeBackupEngine(10, snapshots::incrementAndGet);

    @Test
    void shouldWaitUntilAcknowledgedWritesAreApplied() {
        engine.confirmation = new CompletableFuture<>();
        CompletableFuture<SnapshotResult> request =
                new ManualSnapshotCreator(engine, Duration.ofMinutes(1), Optional::empty, Optional::empty).create();
        assertThat(snapshots).hasValue(0);

        engine.confirmation.complete(11L);
        assertThat(request.join().warning()).isNull();
        assertThat(snapshots).hasValue(1);
    }

    @Test
    void shouldSnapshotWithWarningWhenThereIsNoLeader() {
        engine.confirmation = CompletableFuture.failedFuture(
                new ProposalRejectedException(ProposalRejectionReason.NOT_LEADER, "no leader"));
        assertThat(new ManualSnapshotCreator(engine, Duration.ofMinutes(1), Optional::empty, Optional::empty)
                        .create()
                        .join()
                        .warning())
                .contains("may lack acknowledged writes");

        engine.confirmation = new CompletableFuture<>();
        assertThat(new ManualSnapshotCreator(engine, Duration.ofMillis(1), Optional::empty, Optional::empty)
                        .create()
                        .join()
                        .warning())
                .contains("may lack acknowledged writes");
        assertThat(snapshots).hasValue(2);
    }

    /** A manual snapshot frees disk space by compacting the log, unless a member still needs the entries. */
    @Test
    void shouldCompactLogOrReportMemberThatRetainsIt() {
        assertThat(new ManualSnapshotCreator(engine, Duration.ofMinutes(1), Optional::empty, Optional::empty)
                        .create()
                        .join()
                        .warning())
                .isNull();
        assertThat(engine.compactions).isEqualTo(1);

        assertThat(new ManualSnapshotCreator(
                                engine, Duration.ofMinutes(1), () -> Optional.of("retained for node3"), Optional::empty)
                        .create()
                        .join()
                        .warning())
                .isEqualTo("retained for node3");
        assertThat(engine.compactions).isEqualTo(1);
    }
}
