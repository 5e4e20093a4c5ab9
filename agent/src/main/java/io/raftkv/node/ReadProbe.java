package io.raftkv.node;

import io.raftkv.api.HealthProblem;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.RaftEngine;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Checks that a follower can serve linearizable reads. Heartbeats do not prove this, because they arrive on a connection
 * that the leader opened, whereas ReadIndex requests use a connection that the follower opened.
 */
final class ReadProbe {
    static final int CHECKS_WITHOUT_READ_MAX = 10;
    private static final int CHECKS_BETWEEN_READS = 2;

    private final RaftEngine engine;
    private CompletableFuture<Long> read;
    private int checksWithoutRead;
    private volatile Optional<HealthProblem> problem = Optional.empty();

    ReadProbe(RaftEngine engine) {
        this.engine = engine;
    }

    /** Evaluates the previous read and starts the next when it is due. Must be called periodically by one thread. */
    void check(EngineStatus status) {
        boolean succeeded = false;
        if (read != null && read.isDone()) {
            succeeded = !read.isCompletedExceptionally();
            read = null;
        }
        // A missing leader and a stalled disk have their own health problems.
        boolean following = status.role() != EngineRole.LEADER
                && status.leader().isPresent()
                && engine.diskStall().isEmpty();
        checksWithoutRead = following && !succeeded ? checksWithoutRead + 1 : 0;
        problem = checksWithoutRead >= CHECKS_WITHOUT_READ_MAX
                ? status.leader().map(ReadProbe::readsFailing)
                : Optional.empty();
        if (read == null && checksWithoutRead >= CHECKS_BETWEEN_READS) {
            read = engine.readIndex();
        }
    }

    Optional<HealthProblem> problem() {
        return problem;
    }

    private static HealthProblem readsFailing(PeerAddress leader) {
        return new HealthProblem(
                HealthProblem.READS_FAILING,
                "linearizable reads fail on this node: it cannot reach the leader, or has not caught up",
                "if the node is not catching up, check that its host can resolve and reach " + leader);
    }
}
