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
import io.raftkv.util.ByteSizeFormat;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors the disk space that voters report. A leader that is low on space transfers leadership to a voter with ample
 * space, so that writes continue. If too few voters have space to form a quorum, writes are rejected under any leader,
 * because filling the remaining disks would stop the cluster.
 */
public final class VoterDiskMonitor {
    /** Prevents leadership from flapping between two nodes whose disks are both filling up. */
    private static final Duration TRANSFER_COOLDOWN = Duration.ofMinutes(10);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);
    private static final Logger LOG = LoggerFactory.getLogger(VoterDiskMonitor.class);

    private final NodeIdentity self;
    private final Supplier<PeerStorageStatus> localStorage;
    private final RaftEngine engine;
    private final ClusterView view;
    private final LeadershipTransferProcedure transfer;
    private final LongSupplier nanoClock;
    private long nextTryNanos;
    private volatile String shortage;

    public VoterDiskMonitor(
            NodeIdentity self,
            Supplier<PeerStorageStatus> localStorage,
            RaftEngine engine,
            ClusterView view,
            LeadershipTransferProcedure transfer,
            LongSupplier nanoClock) {
        this.self = self;
        this.localStorage = localStorage;
        this.engine = engine;
        this.view = view;
        this.transfer = transfer;
        this.nanoClock = nanoClock;
        this.nextTryNanos = nanoClock.getAsLong();
    }

    /** Returns the error for a request that needs disk space while no quorum has any. Called for every write. */
    public Optional<ApiException> rejection() {
        String message = shortage;
        return message == null ? Optional.empty() : Optional.of(new ApiException(ErrorCode.NO_SPACE, message));
    }

    /** Checks the voters' disk space. Runs as a periodic leader task. */
    public void check() {
        EngineStatus status = engine.status();
        if (status.role() != EngineRole.LEADER) {
            shortage = null;
            return;
        }
        List<PeerAddress> voters = status.membership().voters();
        String before = shortage;
        shortage = shortage(voters).orElse(null);
        if (shortage != null && before == null) {
            LOG.warn("too few voters have disk space, rejecting writes text=\"{}\"", shortage);
        }
        if (!localStorage.get().hasSpace()) {
            transferLeadership(voters);
        }
    }

    /**
     * Describes the disk space shortage, if any. An unreachable voter matters only if another is low on space.
     */
    private Optional<String> shortage(List<PeerAddress> voters) {
        List<PeerAddress> lowOnDisk = voters.stream()
                .filter(voter -> isSelf(voter) ? !localStorage.get().hasSpace() : view.isLowOnDisk(voter))
                .toList();
        long writableVoters = voters.stream()
                .filter(voter -> !lowOnDisk.contains(voter)
                        && (isSelf(voter) || view.recentHello(voter).isPresent()))
                .count();
        if (lowOnDisk.isEmpty() || new Quorum(voters.size()).isReachedBy(writableVoters)) {
            return Optional.empty();
        }
        return Optional.of(lowOnDisk.stream().map(this::describeShortage).collect(Collectors.joining(", "))
                + ": too few voters can store more data, so nothing was written; reads and deletes still work");
    }

    private String describeShortage(PeerAddress voter) {
        PeerStorageStatus storage = storage(voter).orElseThrow();
        return storage.filesDeleted()
                ? "the files of " + view.idOf(voter) + " were deleted"
                : view.idOf(voter) + " has " + ByteSizeFormat.format(storage.freeBytes())
                        + " free, less than its reserve of " + ByteSizeFormat.format(storage.reserveBytes());
    }

    private void transferLeadership(List<PeerAddress> voters) {
        if (nanoClock.getAsLong() - nextTryNanos < 0) {
            return;
        }
        long votersWithSpace = voters.stream()
                .filter(voter ->
                        storage(voter).filter(PeerStorageStatus::hasSpace).isPresent())
                .count();
        if (!new Quorum(voters.size()).isReachedBy(votersWithSpace)) {
            return;
        }
        nextTryNanos = nanoClock.getAsLong() + RETRY_DELAY.toNanos();
        if (transfer.transferToAny(
                voter -> storage(voter).filter(PeerStorageStatus::hasAmpleSpace).isPresent())) {
            nextTryNanos = nanoClock.getAsLong() + TRANSFER_COOLDOWN.toNanos();
            LOG.warn("leadership transferred because this node cannot store new writes");
        }
    }

    /** Returns a voter's storage status, or empty if it reports none. */
    private Optional<PeerStorageStatus> storage(PeerAddress voter) {
        return isSelf(voter)
                ? Optional.of(localStorage.get())
                : view.recentHello(voter).map(hello -> hello.storage());
    }

    private boolean isSelf(PeerAddress voter) {
        return voter.equals(self.address());
    }

    /**
     * Returns whether a quorum of voters has intact files without this node. A voter without a leader does not count, because it may be fenced.
     */
    public boolean isSafeWithoutThisNode() {
        List<PeerAddress> voters = engine.status().membership().voters();
        long others = voters.stream()
                .filter(voter -> !isSelf(voter))
                .flatMap(voter -> view.recentHello(voter).stream())
                .filter(hello -> hello.leaderAddress() != null)
                .flatMap(hello -> Stream.ofNullable(hello.storage()))
                .filter(storage -> !storage.filesDeleted())
                .count();
        return new Quorum(voters.size()).isReachedBy(others);
    }
}
