package io.raftkv.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.LogPosition;
import io.raftkv.command.StateHeader;
import io.raftkv.disk.Disk;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.PeerProgress;
import io.raftkv.raft.RaftEngineStub;
import io.raftkv.raft.ReplicatedStateMachine;
import io.raftkv.raft.SnapshotPolicy;
import io.raftkv.snapshot.SnapshotManifest;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A snapshot lets the log go, but a member that is receiving the one before it has to begin again. */
final class SnapshotSchedulerTest {
    private static final long RESERVE = 1_000;
    private static final long ENOUGH_OPERATIONS = 100;

    private long free = 10 * RESERVE;
    private long operations = ENOUGH_OPERATIONS;
    private long deletableLog = RESERVE;
    private long entries = 1;
    private boolean sending;
    private boolean logShortened;

    @Test
    void shouldFollowThePolicy() {
        assertThat(isSnapshotMade()).isTrue();
        operations--;
        assertThat(isSnapshotMade()).isFalse();
        assertThat(logShortened).isFalse();
    }

    @Test
    void shouldNotRestartSnapshotTransferWhileClientsCanWrite() {
        sending = true;
        assertThat(isSnapshotMade()).isFalse();

        free = RESERVE;
        assertThat(isSnapshotMade()).isFalse();
        assertThat(logShortened).as("as far as that member allows").isTrue();
    }

    @Test
    void shouldSnapshotAfterFewButLargeWrites() {
        operations = 1;
        deletableLog = SnapshotScheduler.WAL_BYTES_MAX;
        assertThat(isSnapshotMade()).isTrue();

        deletableLog--;
        assertThat(isSnapshotMade()).isFalse();
    }

    @Test
    void shouldSnapshotWhenOnlyFailedWritesFillTheLog() {
        operations = 0;
        deletableLog = SnapshotScheduler.WAL_BYTES_MAX;
        assertThat(isSnapshotMade()).isTrue();

        deletableLog = RESERVE;
        free = RESERVE / 2;
        assertThat(isSnapshotMade()).isTrue();

        entries = 0;
        assertThat(isSnapshotMade()).isFalse();
    }

    /** Nobody can write, so there would never be enough operations. */
    @Test
    void shouldSnapshotToFreeWalSpaceBelowDiskReserve() {
        free = RESERVE / 2;
        operations = 1;
        assertThat(isSnapshotMade()).isTrue();
        sending = true;
        assertThat(isSnapshotMade()).isTrue();
    }

    @Test
    void shouldNotSnapshotRepeatedlyWhenOtherFilesFillTheDisk() {
        free = RESERVE / 2;
        deletableLog = RESERVE / 4;
        operations = 1;
        assertThat(isSnapshotMade()).isFalse();
    }

    private boolean isSnapshotMade() {
        boolean[] made = new boolean[1];
        RaftEngineStub engine = new RaftEngineStub() {
            @Override
            public EngineStatus status() {
                return new EngineStatus(
                        EngineRole.LEADER, Optional.empty(), 1, 1, 1, 1, new Membership(List.of(), List.of()));
            }

            @Override
            public Map<PeerAddress, PeerProgress> progress() {
                return Map.of(PeerAddress.parse("node2:7000"), new PeerProgress(0, 0, sending));
            }

            @Override
            public CompletableFuture<SnapshotManifest> snapshot() {
                made[0] = true;
                return new CompletableFuture<>();
            }

            @Override
            public void compactLog() {
                logShortened = true;
            }
        };
        Disk disk = answering(Disk.class, Map.of("usableBytes", free));
        DiskReserveGuard reserve = new DiskReserveGuard("node1", disk, Path.of("/data"), RESERVE);
        reserve.measure();
        StateHeader empty = StateHeader.EMPTY;
        StateHeader header =
                new StateHeader(new LogPosition(entries, entries), operations, 0, empty.epoch(), 0, 0, empty.hash());
        ReplicatedStateMachine state =
                answering(ReplicatedStateMachine.class, Map.of("header", header, "newestSnapshot", Optional.empty()));
        SnapshotPolicy policy = new SnapshotPolicy(ENOUGH_OPERATIONS, Duration.ZERO, Duration.ZERO);
        new SnapshotScheduler(
                        engine, state, policy, reserve, () -> deletableLog, index -> deletableLog, NodeListener.NONE)
                .check();
        return made[0];
    }

    /** @param responses by the names of the methods; no other may be called */
    private static <T> T answering(Class<T> type, Map<String, Object> responses) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    assertThat(responses).containsKey(method.getName());
                    return responses.get(method.getName());
                }));
    }
}
