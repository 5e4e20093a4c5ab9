package io.raftkv.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.cluster.LeaseRequest;
import io.raftkv.api.cluster.LeaseResponse;
import io.raftkv.command.ClockReading;
import io.raftkv.command.Command;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.LogPosition;
import io.raftkv.datadir.RevisionFloor;
import io.raftkv.node.member.EpochInitializer;
import io.raftkv.node.write.CommandSubmitter;
import io.raftkv.raft.BatchLimit;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.ProposalResult;
import io.raftkv.raft.Proposer;
import io.raftkv.raft.ProposerListener;
import io.raftkv.raft.ProposerOptions;
import io.raftkv.raft.RaftEngineStub;
import io.raftkv.statemachine.KvStateMachine;
import io.raftkv.statemachine.MemoryKeySpace;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the operation lease, a cluster-wide lock that allows one administrative operation at a time. Its number is a
 * fencing token, which {@code require} checks for each request. The default TTL is 60 seconds.
 */
class OperationLeaseServiceTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final OperationLeaseCache record = new OperationLeaseCache();
    private final ServingGate gate = new ServingGate();
    private final AtomicLong nanos = new AtomicLong(1);
    private final LeaderExecutor leaderExecutor = new LeaderExecutor(failure -> {});
    private final LeadingEngine engine = new LeadingEngine();
    private Proposer proposer;
    private volatile boolean upToDate = true;
    private OperationLeaseService leases;

    @BeforeEach
    void startLeader() {
        ProposerOptions options = new ProposerOptions(true, 100, 1 << 20, Duration.ZERO, 100);
        proposer = new Proposer(
                engine,
                options,
                System::currentTimeMillis,
                () -> ClockReading.NONE,
                BatchLimit.NONE,
                ProposerListener.NONE);
        LeaderTracker leaderTracker = new LeaderTracker(engine, new MemberRecordCache());
        CommandSubmitter writer =
                new CommandSubmitter(proposer, version -> Optional.empty(), leaderTracker::writeFailure, TIMEOUT);
        MembershipWriter changes = new MembershipWriter(engine, writer, leaderTracker, () -> upToDate, TIMEOUT);
        leases = new OperationLeaseService(record, changes, leaderExecutor, gate, nanos::get, () -> 1_700_000_000_000L);
    }

    @AfterEach
    void stop() {
        leaderExecutor.close();
        proposer.close();
    }

    @Test
    void shouldGrantLeaseAndReportHolderToOthers() {
        LeaseResponse alice = acquire("alice", null);

        assertThat(alice.lease()).isEqualTo(1);
        assertThat(leases.current()).isEqualTo(alice.expiringIn(60_000));
        assertRefused(
                () -> acquire("bob", null), ErrorCode.LEASE_HELD, "alice holds lease 1 for 'upgrade' since 2023-11-14");
    }

    @Test
    void shouldGrantLeaseToExactlyOneConcurrentCaller() {
        AtomicInteger refusals = new AtomicInteger();
        List<CompletableFuture<LeaseResponse>> asked = IntStream.range(0, 50)
                .mapToObj(i -> leases.acquire(new LeaseRequest("operator" + i, "upgrade", null, null)))
                .toList();
        List<LeaseResponse> given = asked.stream()
                .map(response -> response.handle((lease, failure) -> {
                            refusals.addAndGet(failure == null ? 0 : 1);
                            return lease;
                        })
                        .join())
                .filter(lease -> lease != null)
                .toList();

        assertThat(given).hasSize(1);
        assertThat(refusals).hasValue(49);
        assertThat(leases.current().lease()).isEqualTo(given.get(0).lease());
    }

    @Test
    void shouldExpireUnrenewedLease() {
        acquire("alice", 10_000L);
        advanceClock(Duration.ofSeconds(10));
        assertRefused(() -> acquire("bob", null), ErrorCode.LEASE_HELD, "expires in 0 s");
        advanceClock(Duration.ofMillis(1));

        assertThat(acquire("bob", null).lease()).isEqualTo(2);
        assertRefused(() -> leases.renew(1).join(), ErrorCode.LEASE_LOST, "bob holds lease 2");
        assertRefused(() -> leases.require(OptionalLong.of(1)), ErrorCode.LEASE_LOST, "this request had no effect");
    }

    @Test
    void shouldReportRemainingTtlOnlyOnLeader() {
        acquire("alice", 10_000L);
        advanceClock(Duration.ofSeconds(4));
        assertThat(leases.current().expiresInMs()).isEqualTo(6_000);
        advanceClock(Duration.ofSeconds(60));
        assertThat(leases.current().expiresInMs()).isZero();

        engine.role = EngineRole.FOLLOWER;
        assertThat(leases.current().holder()).isEqualTo("alice");
        assertThat(leases.current().expiresInMs()).isNull();
    }

    @Test
    void shouldKeepRenewedLeaseAlive() {
        acquire("alice", 10_000L);
        for (int i = 0; i < 5; i++) {
            advanceClock(Duration.ofSeconds(9));
            assertThat(leases.renew(1).join().holder()).isEqualTo("alice");
        }
        assertRefused(() -> acquire("bob", null), ErrorCode.LEASE_HELD, "alice");
    }

    @Test
    void shouldResetTtlOnLeaderChange() {
        acquire("alice", 10_000L);
        advanceClock(Duration.ofSeconds(60));
        leases.onLeadershipGained();

        assertRefused(() -> acquire("bob", null), ErrorCode.LEASE_HELD, "expires in 10 s");
        advanceClock(Duration.ofSeconds(11));
        assertThat(acquire("bob", null).lease()).isEqualTo(2);
    }

    @Test
    void shouldLetExpiredHolderContinueUntilLeaseIsTaken() {
        acquire("alice", 10_000L);
        advanceClock(Duration.ofMinutes(5));

        leases.require(OptionalLong.of(1));
        assertThat(leases.renew(1).join().held()).isTrue();
        assertRefused(() -> acquire("bob", null), ErrorCode.LEASE_HELD, "alice");
    }

    @Test
    void shouldAllowTakeoverOnlyWithCurrentLeaseNumber() {
        acquire("alice", null);
        assertRefused(() -> takeOver("bob", 7), ErrorCode.LEASE_HELD, "alice holds lease 1");

        assertThat(takeOver("bob", 1).lease()).isEqualTo(2);
        assertRefused(() -> takeOver("carol", 1), ErrorCode.LEASE_HELD, "bob holds lease 2");
        assertRefused(() -> leases.require(OptionalLong.of(1)), ErrorCode.LEASE_LOST, "bob holds lease 2");
        leases.require(OptionalLong.of(2));
    }

    @Test
    void shouldRejectChangesWithoutLeaseOnlyWhileLeaseIsHeld() {
        leases.require(OptionalLong.empty());
        acquire("alice", 10_000L);
        assertRefused(() -> leases.require(OptionalLong.empty()), ErrorCode.LEASE_HELD, "alice");
        advanceClock(Duration.ofSeconds(11));
        leases.require(OptionalLong.empty());
    }

    @Test
    void shouldNeverReuseLeaseNumbers() {
        acquire("alice", null);
        assertThat(leases.release(1).join().held()).isFalse();
        assertThat(leases.release(1).join().held()).isFalse();
        assertRefused(() -> leases.renew(1).join(), ErrorCode.LEASE_LOST, "it was released");
        assertThat(acquire("bob", null).lease()).isEqualTo(2);
        assertThat(leases.release(1).join().holder())
                .as("a late release of another's lease")
                .isEqualTo("bob");
    }

    /**
     * The restored snapshot contains lease 1, but lease 2 may have been granted after it. The new epoch must not reuse
     * that number.
     */
    @Test
    void shouldInvalidateAllLeasesFromPreviousEpoch() {
        acquire("alice", null);
        NodeIdentity self = new NodeIdentity(
                "node1",
                PeerAddress.parse("node1:7000"),
                "http://node1:8080",
                UUID.fromString("7f3a0000-0000-4000-8000-000000000001"),
                2,
                "instance",
                1,
                "1.0.0");
        EpochInitializer opening = new EpochInitializer(
                self,
                engine,
                engine.keySpace,
                new MemberRecordCache(),
                record,
                List::of,
                origin -> {},
                RevisionFloor.NONE,
                TIMEOUT);
        engine.propose(new CommandGroup(1, opening.commands()));

        assertThat(leases.current().held()).isFalse();
        LeaseResponse bob = acquire("bob", null);
        assertThat(bob.lease()).isGreaterThan(1_000_000);
        assertRefused(() -> leases.require(OptionalLong.of(2)), ErrorCode.LEASE_LOST, "bob holds lease");
    }

    /** A new leader's state may be outdated, and still name a previous holder. */
    @Test
    void shouldApplyEarlierTermsBeforeCheckingLease() throws Exception {
        acquire("alice", null);
        upToDate = false;
        CompletableFuture<Void> asked = CompletableFuture.runAsync(() -> leases.require(OptionalLong.of(1)));
        assertThatThrownBy(() -> asked.get(50, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);

        OperationLease bobs = record.current().value().next("bob", "upgrade", 0, Duration.ofMinutes(1));
        engine.propose(new CommandGroup(
                1, List.of(new Command.Write(KeyNamespace.SYSTEM, List.of(), List.of(OperationLeaseCache.put(bobs))))));
        upToDate = true;
        assertRefused(asked::join, ErrorCode.LEASE_LOST, "bob holds lease 2");
    }

    @Test
    void shouldReadTheLeaseFromTheStateAfterARestart() {
        LeaseResponse given = acquire("alice", null);
        OperationLeaseCache afterRestart = new OperationLeaseCache();
        afterRestart.load(engine.keySpace);

        assertThat(afterRestart.current().value().toResponse()).isEqualTo(given);
    }

    @Test
    void shouldRejectAcquireOnFollower() {
        engine.role = EngineRole.FOLLOWER;
        assertThatThrownBy(() -> acquire("alice", null)).isInstanceOf(NotLeaderException.class);
    }

    @Test
    void shouldRejectInvalidHolderOrTtl() {
        assertRefused(() -> acquire(" ", null), ErrorCode.BAD_REQUEST, "'holder' is missing");
        assertRefused(() -> acquire("a\nb", null), ErrorCode.BAD_REQUEST, "one line");
        assertRefused(() -> acquire("x".repeat(201), null), ErrorCode.BAD_REQUEST, "at most 200");
        assertRefused(() -> acquire("alice", 999L), ErrorCode.BAD_REQUEST, "between 1000 and 600000");
        assertRefused(() -> acquire("alice", 600_001L), ErrorCode.BAD_REQUEST, "between 1000 and 600000");
    }

    private LeaseResponse acquire(String holder, Long ttlMillis) {
        return joined(leases.acquire(new LeaseRequest(holder, "upgrade", ttlMillis, null)));
    }

    private LeaseResponse takeOver(String holder, long lease) {
        return joined(leases.acquire(new LeaseRequest(holder, "upgrade", null, lease)));
    }

    private void advanceClock(Duration time) {
        // The leader does this periodically, and measures the TTL from when it first sees a renewal.
        leases.observeRenewal();
        nanos.addAndGet(time.toNanos());
    }

    private static <T> T joined(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private static void assertRefused(ThrowingCallable call, ErrorCode code, String text) {
        assertThatThrownBy(call).satisfies(thrown -> {
            Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
            assertThat(cause).isInstanceOf(ApiException.class).hasMessageContaining(text);
            assertThat(((ApiException) cause).code()).isEqualTo(code);
        });
    }

    /** A leader that commits and applies every proposal immediately. */
    private final class LeadingEngine extends RaftEngineStub {
        private final MemoryKeySpace keySpace = new MemoryKeySpace();
        private final KvStateMachine machine = new KvStateMachine(keySpace);
        private volatile EngineRole role = EngineRole.LEADER;
        private long lastIndex;

        @Override
        public EngineStatus status() {
            return new EngineStatus(
                    role, Optional.empty(), 1, lastIndex, lastIndex, lastIndex, new Membership(List.of(), List.of()));
        }

        @Override
        public CompletableFuture<ProposalResult> propose(CommandGroup group) {
            LogPosition position = new LogPosition(1, ++lastIndex);
            KvStateMachine.AppliedEntry applied = machine.apply(position, group);
            applied.changes().forEach((key, value) -> {
                assertThat(key.space()).isEqualTo(KeyNamespace.SYSTEM);
                record.onApplied(key.key(), value);
            });
            return CompletableFuture.completedFuture(
                    new ProposalResult(position, applied.results(), System.nanoTime(), 0));
        }
    }
}
