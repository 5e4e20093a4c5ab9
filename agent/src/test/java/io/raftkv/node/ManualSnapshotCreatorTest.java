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

/** An operator copies a snapshot of a follower as a backup, right after a write was acknowledged by the leader. */
final class ManualSnapshotCreatorTest {
    private final AtomicInteger made = new AtomicInteger();
    private final FakeBackupEngine engine = new FakeBackupEngine(10, made::incrementAndGet);

    @Test
    void shouldWaitUntilAcknowledgedWritesAreApplied() {
        engine.confirmation = new CompletableFuture<>();
        CompletableFuture<SnapshotResult> request =
                new ManualSnapshotCreator(engine, Duration.ofMinutes(1), Optional::empty, Optional::empty).create();
        assertThat(made).hasValue(0);

        engine.confirmation.complete(11L);
        assertThat(request.join().warning()).isNull();
        assertThat(made).hasValue(1);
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
        assertThat(made).hasValue(2);
    }

    /** Who asks for a snapshot to make room gets the room, unless a member would pay for it. */
    @Test
    void shouldCompactLogOrReportMemberThatRetainsIt() {
        assertThat(new ManualSnapshotCreator(engine, Duration.ofMinutes(1), Optional::empty, Optional::empty)
                        .create()
                        .join()
                        .warning())
                .isNull();
        assertThat(engine.shortened).isEqualTo(1);

        assertThat(new ManualSnapshotCreator(
                                engine, Duration.ofMinutes(1), () -> Optional.of("retained for node3"), Optional::empty)
                        .create()
                        .join()
                        .warning())
                .isEqualTo("retained for node3");
        assertThat(engine.shortened).isEqualTo(1);
    }
}
