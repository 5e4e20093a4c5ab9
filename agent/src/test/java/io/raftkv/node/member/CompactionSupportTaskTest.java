package io.raftkv.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.cluster.PeerStorageStatus;
import io.raftkv.node.revision.HistoryLoss;
import io.raftkv.node.revision.RevisionPruner;
import io.raftkv.statemachine.HistoryLossCause;
import io.raftkv.statemachine.MemoryKeySpace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the leader writes for a compacting member, and for no other reason. */
final class CompactionSupportTaskTest {
    private final LeaderFixture cluster = new LeaderFixture();
    private final List<HistoryLoss> losses = new ArrayList<>();
    private PeerStorageStatus local = new PeerStorageStatus(200, 100, false, false, false, null, false);

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldAppendAnEntryOnlyAsLeaderAndWhileAMemberIsCompacting() {
        run();
        assertThat(cluster.changeCount).isZero();

        local = new PeerStorageStatus(200, 100, false, false, true, null, false);
        run();
        cluster.leader = "node2";
        run();

        assertThat(cluster.changeCount).isOne();
        assertThat(losses).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"200, false, COMPACTION", "99, false, LOW_DISK", "200, true, LOW_DISK"})
    void shouldPruneTheHistoryForAMemberAndReportTheCause(long freeBytes, boolean reclaiming, HistoryLossCause cause) {
        cluster.storage.put("node3", new PeerStorageStatus(freeBytes, 100, false, false, true, 7L, reclaiming));

        run();

        assertThat(losses).containsExactly(new HistoryLoss(cause, Optional.of("node3")));
        assertThat(cluster.changeCount).isOne();
    }

    private void run() {
        RevisionPruner pruner = new RevisionPruner(new MemoryKeySpace());
        pruner.onLoss(losses::add);
        cluster.exchangeHellos();
        new CompactionSupportTask("node1", () -> local, cluster.view(), cluster.changes(), pruner).run();
    }
}
