package io.raftkv.ctl.lab.campaign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Shows that the checks of the {@link OperationsCampaign} detect violations, which a correct cluster never produces. A
 * request is written as {@code METHOD KEY START_MILLIS END_MILLIS STATUS REVISION EPOCH}.
 */
final class CampaignChecksTest {
    private static final AnnouncedLoss NO_LOSS = new AnnouncedLoss(1, 1, Long.MAX_VALUE, false);
    /** A restore from epoch 1 to epoch 2 that keeps the writes of the first 500 ms. */
    private static final AnnouncedLoss RESTORE = new AnnouncedLoss(1, 2, 500, false);

    @Test
    void shouldAllowTwoLockHoldersOnlyForOneTtlAfterRestore() {
        LockCheck.requireOneHolder(overlapUntil(1_000), RESTORE);

        assertThatThrownBy(() -> LockCheck.requireOneHolder(overlapUntil(1_000), NO_LOSS))
                .hasMessageContaining("two holders");
        assertThatThrownBy(() -> LockCheck.requireOneHolder(overlapUntil(20_000), RESTORE))
                .hasMessageContaining("two holders");
    }

    @Test
    void shouldDetectStaleRead() {
        ClientRequest write = ClientRequest.parse("PUT 1 100 110 201 7 1");
        ClientRequest current = ClientRequest.parse("GET 1 120 130 200 7 1");
        ClientRequest stale = ClientRequest.parse("GET 1 120 130 404 0 1");

        DataModel.requireLinearizable(List.of(write, current), List.of(write), NO_LOSS);

        assertThatThrownBy(() -> DataModel.requireLinearizable(List.of(write, stale), List.of(write), NO_LOSS))
                .isInstanceOf(AssertionError.class);
    }

    @Test
    void shouldExcuseStaleReadOnlyInAbandonedEpoch() {
        AnnouncedLoss undone = AnnouncedLoss.ofUndoneRestore(1, 3);

        requireLinearizableAfterMissInEpoch(2, undone);

        for (int epoch : List.of(0, 1, 3)) {
            assertThatThrownBy(() -> requireLinearizableAfterMissInEpoch(epoch, undone))
                    .hasMessageContaining("app/1 -> absent");
        }
        assertThatThrownBy(() -> requireLinearizableAfterMissInEpoch(2, NO_LOSS))
                .hasMessageContaining("app/1 -> absent");
    }

    @Test
    void shouldExcuseOnlyOldEpochsWritesAfterRestorePoint() {
        assertThat(RESTORE.covers(ClientRequest.parse("PUT 1 390 400 201 7 1"))).isFalse();
        assertThat(RESTORE.covers(ClientRequest.parse("PUT 2 590 600 201 8 1"))).isTrue();
        assertThat(RESTORE.covers(ClientRequest.parse("PUT 3 790 800 201 9 2"))).isFalse();
    }

    @Test
    void shouldRejectSuccessByRepetitionUnlessSomethingWasRepaired() {
        CommandResult failed = result("replace node3 --yes", 8);

        assertThat(violations(failed, result("replace node3", 0))).hasSize(1);
        assertThat(violations(failed, result("wait --for=healthy", 0), result("op resume 9f2c", 0)))
                .hasSize(1);
        assertThat(violations(failed, result("node start node2", 0), result("replace node3", 0)))
                .isEmpty();
        assertThat(violations(result("replace node3", 137), result("op resume 9f2c", 0)))
                .isEmpty();
        assertThat(violations(result("op abort 9f2c", 6), result("op resume 9f2c", 0)))
                .isEmpty();
    }

    @Test
    void shouldPrintRoundsAsTheyAreParsed() {
        assertThat(RoundSpec.parseAll("restore-keys:frozen:resume,total-loss:none:lost-node:aged"))
                .hasToString("[restore-keys:frozen:resume, total-loss:none:lost-node:aged]");
        assertThatThrownBy(() -> RoundSpec.parse("config:none:none:old")).hasMessageContaining("[:aged]");
    }

    private static void requireLinearizableAfterMissInEpoch(int epoch, AnnouncedLoss loss) {
        ClientRequest write = ClientRequest.parse("PUT 1 100 110 201 7 1");
        ClientRequest miss = ClientRequest.parse("GET 1 120 130 404 0 " + epoch);
        DataModel.requireLinearizable(List.of(write, miss), List.of(write), loss);
    }

    private static CommandResult result(String arguments, int exitCode) {
        return new CommandResult("raftkvctl " + arguments, exitCode, "");
    }

    private static List<String> violations(CommandResult... results) {
        RepetitionCheck check = new RepetitionCheck();
        List.of(results).forEach(check::record);
        return check.violations();
    }

    /** The holder of fencing token 5 keeps running after token 6 is granted. The lock's TTL is 15 seconds. */
    private static List<LockCheck.Heartbeat> overlapUntil(long millis) {
        return List.of(
                new LockCheck.Heartbeat(0, 5, 100),
                new LockCheck.Heartbeat(10, 6, 200),
                new LockCheck.Heartbeat(millis, 5, 100));
    }
}
