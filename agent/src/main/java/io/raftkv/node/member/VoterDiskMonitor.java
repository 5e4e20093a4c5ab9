package io.raftkv.node.member;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Quorum;
import io.raftkv.api.cluster.PeerStorageStatus;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.RaftEngine;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether the voters can keep what clients write, as they tell each other. A leader that cannot hands over to one with
 * plenty of room, so that clients go on writing. Where a majority cannot, nobody may write more, whoever leads: it would
 * fill the last disks, and then nothing works.
 */
public final class VoterDiskMonitor {
    /** So that two nodes that are both filling up do not pass leadership to and fro. */
    private static final Duration AFTER_SUCCESS = Duration.ofMinutes(10);

    private static final Duration AFTER_FAILURE = Duration.ofSeconds(10);
    private static final Logger log = LoggerFactory.getLogger(VoterDiskMonitor.class);

    private final NodeIdentity self;
    private final Supplier<PeerStorageStatus> mine;
    private final RaftEngine engine;
    private final ClusterView view;
    private final LeadershipTransfer transfer;
    private final LongSupplier nanoClock;
    private long nextTryNanos;
    private volatile String shortage;

    /** @param mine of this node */
    public VoterDiskMonitor(
            NodeIdentity self,
            Supplier<PeerStorageStatus> mine,
            RaftEngine engine,
            ClusterView view,
            LeadershipTransfer transfer,
            LongSupplier nanoClock) {
        this.self = self;
        this.mine = mine;
        this.engine = engine;
        this.view = view;
        this.transfer = transfer;
        this.nanoClock = nanoClock;
        this.nextTryNanos = nanoClock.getAsLong();
    }

    /** The error for a request that needs space while a majority has none. Asked for every write. */
    public Optional<ApiException> refusal() {
        String now = shortage;
        return now == null ? Optional.empty() : Optional.of(new ApiException(ErrorCode.NO_SPACE, now));
    }

    /** A regular duty of a leader. */
    public void look() {
        EngineStatus status = engine.status();
        if (status.role() != EngineRole.LEADER) {
            shortage = null;
            return;
        }
        List<PeerAddress> voters = status.membership().voters();
        String before = shortage;
        shortage = shortage(voters).orElse(null);
        if (shortage != null && before == null) {
            log.warn("too few voters have disk space, rejecting writes text=\"{}\"", shortage);
        }
        if (!mine.get().hasRoom()) {
            handOver(voters);
        }
    }

    /** Silence alone is none: an earlier version does not tell, and who is away counts only where another lacks room. */
    private Optional<String> shortage(List<PeerAddress> voters) {
        List<PeerAddress> lacking = voters.stream()
                .filter(voter -> isSelf(voter) ? !mine.get().hasRoom() : view.lacksRoom(voter))
                .toList();
        long able = voters.stream()
                .filter(voter -> !lacking.contains(voter)
                        && (isSelf(voter) || view.heard(voter).isPresent()))
                .count();
        if (lacking.isEmpty() || new Quorum(voters.size()).isReachedBy(able)) {
            return Optional.empty();
        }
        return Optional.of(lacking.stream().map(this::lack).collect(Collectors.joining(", "))
                + ": too few voters can store more data, so nothing was written; reads and deletes still work");
    }

    private String lack(PeerAddress voter) {
        PeerStorageStatus storage = storage(voter).orElseThrow();
        return storage.filesDeleted()
                ? "the files of " + view.idOf(voter) + " were deleted"
                : view.idOf(voter) + " has " + storage.freeBytes() + " bytes free, less than its reserve of "
                        + storage.reserveBytes();
    }

    private void handOver(List<PeerAddress> voters) {
        if (nanoClock.getAsLong() - nextTryNanos < 0) {
            return;
        }
        long roomy = voters.stream()
                .filter(voter ->
                        storage(voter).filter(PeerStorageStatus::hasRoom).isPresent())
                .count();
        if (!new Quorum(voters.size()).isReachedBy(roomy)) {
            return;
        }
        nextTryNanos = nanoClock.getAsLong() + AFTER_FAILURE.toNanos();
        if (transfer.toOneOf(
                voter -> storage(voter).filter(PeerStorageStatus::hasPlenty).isPresent())) {
            nextTryNanos = nanoClock.getAsLong() + AFTER_SUCCESS.toNanos();
            log.warn("leadership transferred because this node cannot store new writes");
        }
    }

    /** Empty for a voter that does not tell. */
    private Optional<PeerStorageStatus> storage(PeerAddress voter) {
        return isSelf(voter) ? Optional.of(mine.get()) : view.heard(voter).map(hello -> hello.storage());
    }

    private boolean isSelf(PeerAddress voter) {
        return voter.equals(self.address());
    }

    /** Whether a majority of the voters has its files without this node. Who does not tell is believed to have them. */
    public boolean isSafeWithoutThisNode() {
        List<PeerAddress> voters = engine.status().membership().voters();
        long others = voters.stream()
                .filter(voter -> !isSelf(voter))
                .flatMap(voter -> view.heard(voter).stream())
                .filter(hello -> hello.storage() == null || !hello.storage().filesDeleted())
                .count();
        return new Quorum(voters.size()).isReachedBy(others);
    }
}
