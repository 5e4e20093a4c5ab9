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

final class SnapshotSchedulerTest {
    private static final long RESERVE = 1_000;
    private static final long ENOUGH_OPERATIONS = 100;

    private long free = 10 * RESERVE;
    private long operations = ENOUGH_OPERATIONS;
    private long deletableLog = RESERVE;
    private long entries = 1;
    private boolean sending;
    private boolean logShortened;
    private boolean snapshotsComplete;
    private Duration pause = Duration.ZERO;
    private long memberIndex;
    private long memberSilenceMillis;
    private CompletableFuture<SnapshotManifest> snapshot;
    private final WriteThrottle throttle = new WriteThrottle(Duration.ofSeconds(10), () -> 0, () -> {});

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
        deletableLog = ReplayLimit.BYTES;
        assertThat(isSnapshotMade()).isTrue();

        deletableLog--;
        assertThat(isSnapshotMade()).isFalse();
    }

    @Test
    void shouldSnapshotWhenOnlyFailedWritesFillTheLog() {
        operations = 0;
        deletableLog = ReplayLimit.BYTES;
        assertThat(isSnapshotMade()).isTrue();

        deletableLog = RESERVE;
        free = RESERVE / 2;
        assertThat(isSnapshotMade()).isTrue();

        entries = 0;
        assertThat(isSnapshotMade()).isFalse();
    }

    /** Writes are blocked, so the operation threshold would never be reached. */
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

    @Test
    void shouldSkipThePauseAtTheReplayLimitExceptDuringATransfer() {
        pause = Duration.ofHours(1);
        assertThat(isSnapshotMade()).isFalse();
        operations = ReplayLimit.CHANGES;
        assertThat(isSnapshotMade()).isTrue();
        operations = 1;
        deletableLog = ReplayLimit.BYTES;
        assertThat(isSnapshotMade()).isTrue();
        sending = true;
        assertThat(isSnapshotMade()).isFalse();
    }

    @Test
    void shouldKeepThePauseWhileALiveMemberCatchesUp() {
        pause = Duration.ofHours(1);
        deletableLog = ReplayLimit.BYTES;
        memberIndex = -1; // below the index of the missing snapshot
        assertThat(isSnapshotMade()).isFalse();
        memberSilenceMillis = SnapshotScheduler.SILENCE_MILLIS_MAX;
        assertThat(isSnapshotMade()).isTrue();
    }

    @Test
    void shouldThrottleOnlyDuringASnapshotAndPauseAfterItFails() {
        pause = Duration.ofHours(1);
        deletableLog = ReplayLimit.BYTES;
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
        deletableLog = SnapshotScheduler.JOIN_LOG_BYTES_MIN - 1;
        assertThat(isSnapshotMadeForNewMember()).isFalse();

        deletableLog++;
        assertThat(isSnapshotMadeForNewMember()).isTrue();
        assertThat(logShortened).as("a member still needs the last entry").isFalse();

        memberIndex = entries;
        assertThat(isSnapshotMadeForNewMember()).isTrue();
        assertThat(logShortened).isTrue();

        sending = true;
        assertThat(isSnapshotMadeForNewMember()).isFalse();
    }

    private boolean isSnapshotMadeForNewMember() {
        snapshot = null;
        snapshotsComplete = true;
        scheduler().prepareForNewMember();
        return snapshot != null;
    }

    private boolean isSnapshotMade() {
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
                        PeerAddress.parse("node2:7000"), new PeerProgress(memberIndex, memberSilenceMillis, sending));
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
        SnapshotPolicy policy = new SnapshotPolicy(ENOUGH_OPERATIONS, pause, Duration.ZERO);
        return new SnapshotScheduler(
                engine,
                state,
                policy,
                reserve,
                () -> deletableLog,
                (after, last) -> deletableLog,
                throttle,
                NodeListener.NONE);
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
