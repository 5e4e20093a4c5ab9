package io.raftkv.node.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.auth.Caller;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.CommandResult;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.Mutation;
import io.raftkv.command.SessionOptions;
import io.raftkv.command.StepType;
import io.raftkv.command.TransactionStep;
import io.raftkv.statemachine.ConsulRecord;
import io.raftkv.statemachine.LockDelays;
import io.raftkv.statemachine.Tombstones;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the Consul API's lock delays and tombstones (records of deleted keys) in simulated time. Every session has a
 * lock delay of 15 seconds, during which its locks cannot be acquired after it has expired.
 */
final class RecordPrunerTest {
    private final SteppedExpiry node = new SteppedExpiry();

    @BeforeEach
    void enable() {
        node.submit(new Command.EnableConsul(Bytes.utf8("dc1"))).join();
    }

    @Test
    void shouldKeepSessionWithoutTtl() {
        long session = openSession(Duration.ZERO);

        node.pass(Duration.ofHours(1));

        assertThat(tryLock(session)).isTrue();
    }

    @Test
    void shouldDelayLockAfterExpiryButNotCountTimeWithoutLeader() {
        assertThat(tryLock(openSession(Duration.ofSeconds(10)))).isTrue();
        long waiter = openSession(Duration.ZERO);

        node.pass(Duration.ofSeconds(24));
        assertThat(tryLock(waiter)).isFalse();
        node.electAfter(Duration.ofHours(1));
        assertThat(tryLock(waiter)).isFalse();
        node.pass(Duration.ofSeconds(2));
        assertThat(tryLock(waiter)).isTrue();
    }

    @Test
    void shouldRemoveLockDelayAfterElectionAndLostProposalsAndThenBecomeIdle() {
        assertThat(tryLock(openSession(Duration.ofSeconds(1)))).isTrue();
        node.pass(Duration.ofSeconds(2));
        node.electAfter(Duration.ZERO);
        node.losesProposals = true;
        node.pass(Duration.ofSeconds(20));
        assertThat(records(LockDelays.ALL)).hasSize(1);

        node.losesProposals = false;
        node.pass(Duration.ofSeconds(1));

        assertThat(records(LockDelays.ALL)).isEmpty();
        assertThat(node.expiryState.needsExpiryChecks()).isFalse();
    }

    @Test
    void shouldRemoveTombstonesOnlyAboveTheLimitAndKeepNewerOnes() {
        createAndDelete("old", RecordPruner.TOMBSTONES_MAX);
        node.pass(Duration.ofSeconds(1));
        assertThat(records(Tombstones.ALL)).hasSize(RecordPruner.TOMBSTONES_MAX);

        createAndDelete("last", 1);
        long revision = node.state.header().revision();
        node.expiry.runOnce();
        createAndDelete("young", 1);
        node.pass(Duration.ofSeconds(1));

        assertThat(records(Tombstones.ALL)).containsExactly("gone/young0");
        assertThat(node.expiryState.consul()).contains(new ConsulRecord(Bytes.utf8("dc1"), revision, 1));
        assertThat(node.expiryState.needsExpiryChecks()).isFalse();
    }

    private void createAndDelete(String prefix, int count) {
        List<Mutation> mutations = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Bytes key = Bytes.utf8(prefix + i);
            mutations.add(new Mutation.Put(key, Bytes.EMPTY));
            mutations.add(new Mutation.Delete(key));
        }
        node.submit(new Command.Write(KeyNamespace.DATA, List.of(), mutations)).join();
    }

    private long openSession(Duration ttl) {
        SessionOptions options = new SessionOptions(true, Duration.ofSeconds(15).toNanos(), Bytes.EMPTY, Bytes.EMPTY);
        return node.service.open(Caller.TOLERATED, ttl, "", options).join().id();
    }

    private boolean tryLock(long session) {
        TransactionStep lock = new TransactionStep(StepType.LOCK, Bytes.utf8("lock"), Bytes.EMPTY, 0, 0, session);
        return node.submit(new Command.Transaction(List.of(lock))).join() instanceof CommandResult.Committed;
    }

    private List<String> records(KeyRange range) {
        List<String> keys = new ArrayList<>();
        node.state.scan(KeyNamespace.SYSTEM, range, false, (key, value) -> keys.add(key.toUtf8()));
        return keys;
    }
}
