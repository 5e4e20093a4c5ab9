package io.raftkv.node.cluster;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.OutcomeUnknownException;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.ProposalRejectedException;
import io.raftkv.raft.ProposalRejectionReason;
import io.raftkv.raft.RaftEngine;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;

/** Tracks the leader known to this node and translates engine failures into client errors. */
public final class LeaderTracker {
    public static final String STALE_READ_ADVICE = "use ?consistency=stale to read this node's local state";

    private final RaftEngine engine;
    private final MemberRecordCache members;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    public LeaderTracker(RaftEngine engine, MemberRecordCache members) {
        this.engine = engine;
        this.members = members;
    }

    public void onNewLeader(Runnable listener) {
        listeners.add(listener);
    }

    /** Notifies listeners that this node has become the leader or has started following one. */
    public void announceNewLeader() {
        listeners.forEach(Runnable::run);
    }

    /** Returns the error for a leader-only request, or empty if this node is the leader. */
    public Optional<ApiException> notLeader() {
        return engine.isLeader() ? Optional.empty() : Optional.of(new NotLeaderException(leaderHttp(engine.status())));
    }

    /** Translates a write failure into a client error. */
    public ApiException writeFailure(Throwable failure) {
        Throwable cause = unwrap(failure);
        if (cause instanceof ProposalRejectedException rejected) {
            return rejection(rejected);
        }
        if (cause instanceof OutcomeUnknownException) {
            return new ApiException(
                    ErrorCode.OUTCOME_UNKNOWN,
                    "the write was sent, but this node does not know whether it took effect: " + cause.getMessage());
        }
        if (cause instanceof TimeoutException) {
            return new ApiException(
                    ErrorCode.OUTCOME_UNKNOWN,
                    "the write was not confirmed within limits.request_timeout; it may still take effect");
        }
        return cause instanceof ApiException apiError
                ? apiError
                : new ApiException(ErrorCode.INTERNAL, "the write failed: " + cause);
    }

    /** Translates a read failure into a client error. A failed read never has side effects. */
    public ApiException readFailure(Throwable failure) {
        Throwable cause = unwrap(failure);
        if (cause instanceof ProposalRejectedException rejected) {
            return rejected.reason() == ProposalRejectionReason.NOT_LEADER
                    ? new ApiException(
                            ErrorCode.NO_LEADER, "no leader: the read could not be confirmed; " + STALE_READ_ADVICE)
                    : rejection(rejected);
        }
        if (cause instanceof TimeoutException || cause instanceof OutcomeUnknownException) {
            return new ApiException(
                    ErrorCode.TIMEOUT,
                    "this node could not confirm in time that it has every acknowledged write: it lags"
                            + " behind, or a quorum is unreachable. Try another node, or " + STALE_READ_ADVICE);
        }
        return cause instanceof ApiException apiError
                ? apiError
                : new ApiException(ErrorCode.INTERNAL, "the read failed: " + cause);
    }

    private ApiException rejection(ProposalRejectedException rejected) {
        return switch (rejected.reason()) {
            case NOT_LEADER -> {
                EngineStatus status = engine.status();
                // The engine still reports the leader role during a leadership transfer.
                yield new NotLeaderException(
                        status.role() == EngineRole.LEADER ? Optional.empty() : leaderHttp(status));
            }
            case OVERLOADED -> new ApiException(ErrorCode.OVERLOADED, rejected.getMessage());
            case STOPPED -> new ApiException(ErrorCode.NOT_READY, "this node is stopping: " + rejected.getMessage());
        };
    }

    private Optional<String> leaderHttp(EngineStatus status) {
        return status.leader()
                .map(PeerAddress::toString)
                .flatMap(address -> members.contents().byAddress(address))
                .flatMap(member -> Optional.ofNullable(member.value().http()));
    }

    public static Throwable unwrap(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
