package io.raftkv.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.LogPosition;
import io.raftkv.command.Mutation;
import io.raftkv.command.StateHeader;
import io.raftkv.disk.Disk;
import io.raftkv.node.write.ReplayLimit;
import io.raftkv.node.write.WriteThrottle;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.PeerProgress;
import io.raftkv.raft.RaftEngineStub;
import io.raftkv.raft.ReplicatedStateMachine;
import io.raftkv.raft.SnapshotPolicy;
import io.raftkv.snapshot.SnapshotFileEntry;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.snapshot.SnapshotMember;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests when a node takes an automatic snapshot: after enough operations and a minimum pause, when the WAL reaches the
 * {@link ReplayLimit}, or when a snapshot would free enough disk space. A snapshot is deferred while a member receives
 * the previous one, because the transfer would restart.
 *
 * <p>The fields describe the node's situation, and each check reads them with a new scheduler.
 */
final class SnapshotSchedulerTest {
    private static final long RESERVE = 1_000;
    private static final long ENOUGH_OPERATIONS = 100;

    private long freeBytes = 10 * RESERVE;
    private long operations = ENOUGH_OPERATIONS;
    private long deletableLogBytes = RESERVE;
    private long entries = 1;
    private boolean sendingSnapshot;
    private boolean logCompacted;
    private boolean snapshotsComplete;
    private Duration pause = Duration.ZERO;
    private long memberMatchIndex;
    private long memberSilenceMillis;
    private CompletableFuture<SnapshotManifest> snapshot;
    private final WriteThrottle throttle = new WriteThrottle(Duration.ofSeconds(10), () -> 0, () -> {});

    @Test
    void shouldSnapshotOnlyAfterEnoughOperations() {
        assertThat(checkStartsSnapshot()).isTrue();
        operations--;
        assertThat(checkStartsSnapshot()).isFalse();
        assertThat(logCompacted).isFalse();
    }

    @Test
    void shouldNotRestartSnapshotTransferWhileClientsCanWrite() {
        sendingSnapshot = true;
        assertThat(checkStartsSnapshot()).isFalse();

        freeBytes = RESERVE;
        assertThat(checkStartsSnapshot()).isFalse();
        assertThat(logCompacted)
                .as("low disk space compacts the log without a new snapshot")
                .isTrue();
    }

    @Test
    void shouldSnapshotAfterFewButLargeWrites() {
        operations = 1;
        deletableLogBytes = ReplayLimit.BYTES;
        assertThat(checkStartsSnapshot()).isTrue();

        deletableLogBytes--;
        assertThat(checkStartsSnapshot()).isFalse();
    }

    /** A write whose condition fails adds a log entry, but does not count as an operation. */
    @Test
    void shouldSnapshotWhenOnlyFailedWritesFillTheLog() {
        operations = 0;
        deletableLogBytes = ReplayLimit.BYTES;
        assertThat(checkStartsSnapshot()).isTrue();

        deletableLogBytes = RESERVE;
        freeBytes = RESERVE / 2;
        assertThat(checkStartsSnapshot()).isTrue();

        entries = 0;
        assertThat(checkStartsSnapshot()).isFalse();
    }

    /** Writes are blocked, so the operation threshold would never be reached. */
    @Test
    void shouldSnapshotToFreeWalSpaceBelowDiskReserve() {
        freeBytes = RESERVE / 2;
        operations = 1;
        assertThat(checkStartsSnapshot()).isTrue();
        sendingSnapshot = true;
        assertThat(checkStartsSnapshot()).isTrue();
    }

    @Test
    void shouldNotSnapshotRepeatedlyWhenOtherFilesFillTheDisk() {
        freeBytes = RESERVE / 2;
        deletableLogBytes = RESERVE / 4;
        operations = 1;
        assertThat(checkStartsSnapshot()).isFalse();
    }

    @Test
    void shouldSkipThePauseAtTheReplayLimitExceptDuringATransfer() {
        pause = Duration.ofHours(1);
        assertThat(checkStartsSnapshot()).isFalse();
        operations = ReplayLimit.CHANGES;
        assertThat(checkStartsSnapshot()).isTrue();
        operations = 1;
        deletableLogBytes = ReplayLimit.BYTES;
        assertThat(checkStartsSnapshot()).isTrue();
        sendingSnapshot = true;
        assertThat(checkStartsSnapshot()).isFalse();
    }

    @Test
    void shouldKeepThePauseWhileALiveMemberCatchesUp() {
        pause = Duration.ofHours(1);
        deletableLogBytes = ReplayLimit.BYTES;
        // Without a snapshot, the snapshot index is 0, so this member is behind it.
        memberMatchIndex = -1;
        assertThat(checkStartsSnapshot()).isFalse();
        memberSilenceMillis = SnapshotScheduler.SILENCE_MILLIS_MAX;
        assertThat(checkStartsSnapshot()).isTrue();
    }

    @Test
    void shouldThrottleOnlyDuringASnapshotAndPauseAfterItFails() {
        pause = Duration.ofHours(1);
        deletableLogBytes = ReplayLimit.BYTES;
        Mutation put = new Mutation.Put(Bytes.utf8("k"), Bytes.wrap(new byte[1 << 20]));
        Command large = new Command.Write(KeyNamespace.DATA, List.of(), Collections.nCopies(200, put));
        SnapshotScheduler scheduler = scheduler();

        scheduler.check();
        assertThat(Stream.generate(() -> throttle.admit(large)).limit(3)).contains(OptionalLong.empty());
        snapshot.completeExceptionally(new IOException("read-only directory"));
        scheduler.check();

        assertThat(snapshot).as("no new attempt").isDone();
        assertThat(throttle.admit(large)).hasValue(0);
    }

    @Test
    void shouldReplaceALargeLogWithASnapshotForANewMember() {
        deletableLogBytes = SnapshotScheduler.JOIN_LOG_BYTES_MIN - 1;
        assertThat(newMemberStartsSnapshot()).isFalse();

        deletableLogBytes++;
        assertThat(newMemberStartsSnapshot()).isTrue();
        assertThat(logCompacted).as("a member still needs the last entry").isFalse();

        memberMatchIndex = entries;
        assertThat(newMemberStartsSnapshot()).isTrue();
        assertThat(logCompacted).isTrue();

        sendingSnapshot = true;
        assertThat(newMemberStartsSnapshot()).isFalse();
    }

    private boolean newMemberStartsSnapshot() {
        snapshot = null;
        snapshotsComplete = true;
        scheduler().prepareForNewMember();
        return snapshot != null;
    }

    private boolean checkStartsSnapshot() {
        snapshot = null;
        scheduler().check();
        return snapshot != null;
    }

    private SnapshotScheduler scheduler() {
        RaftEngineStub engine = new RaftEngineStub() {
            @Override
            public EngineStatus status() {
                return new EngineStatus(
                        EngineRole.LEADER, Optional.empty(), 1, 1, 1, 1, new Membership(List.of(), List.of()));
            }

            @Override
            public Map<PeerAddress, PeerProgress> progress() {
                return Map.of(
                        PeerAddress.parse("node2:7000"),
                        new PeerProgress(memberMatchIndex, memberSilenceMillis, sendingSnapshot));
            }

            @Override
            public CompletableFuture<SnapshotManifest> snapshot() {
                snapshot = new CompletableFuture<>();
                if (snapshotsComplete) {
                    String hash = "0".repeat(32);
                    snapshot.complete(new SnapshotManifest(
                            1,
                            new UUID(1, 2),
                            1,
                            entries,
                            1,
                            1,
                            1,
                            1,
                            1,
                            hash,
                            List.of(new SnapshotMember("node1", "node1:7000", "", "Voter")),
                            List.of(new SnapshotFileEntry("000001.sst", 4, hash + hash)),
                            1,
                            "test"));
                }
                return snapshot;
            }

            @Override
            public void compactLog() {
                logCompacted = true;
            }
        };
        Disk disk = stub(Disk.class, Map.of("usableBytes", freeBytes));
        DiskReserveGuard reserve = new DiskReserveGuard("node1", disk, Path.of("/data"), RESERVE);
        reserve.measure();
        StateHeader empty = StateHeader.EMPTY;
        StateHeader header =
                new StateHeader(new LogPosition(entries, entries), operations, 0, empty.epoch(), 0, 0, empty.hash());
        ReplicatedStateMachine state =
                stub(ReplicatedStateMachine.class, Map.of("header", header, "newestSnapshot", Optional.empty()));
        SnapshotPolicy policy = new SnapshotPolicy(ENOUGH_OPERATIONS, pause, Duration.ZERO);
        return new SnapshotScheduler(
                engine,
                state,
                policy,
                reserve,
                () -> deletableLogBytes,
                (after, last) -> deletableLogBytes,
                throttle,
                NodeListener.NONE);
    }

    /** Returns a stub with a result for each method name. A call of any other method fails the test. */
    private static <T> T stub(Class<T> type, Map<String, Object> responses) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    assertThat(responses).containsKey(method.getName());
                    return responses.get(method.getName());
                }));
    }
}
