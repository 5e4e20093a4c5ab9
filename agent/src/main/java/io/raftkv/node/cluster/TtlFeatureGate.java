package io.raftkv.node.cluster;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.node.bootstrap.AgentFormats;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enables TTLs and sessions on their first use, which prevents a downgrade to version 1.1. Runs on the
 * {@link LeaderExecutor} thread, as joins do, so that no older agent can join between the version check and the first
 * entry in format version 2.
 */
public final class TtlFeatureGate {
    private static final Logger log = LoggerFactory.getLogger(TtlFeatureGate.class);

    private final BooleanSupplier inUse;
    private final MemberRecordCache members;
    private final MembershipWriter changes;
    private final OperationLeaseService leases;
    private final LeaderExecutor executor;
    private final ServingGate gate;
    /** Shared by all concurrent callers, because the leader's request queue is small. */
    private CompletableFuture<Boolean> enabling = CompletableFuture.completedFuture(false);

    /** @param inUse whether this node has applied an entry in format version 2 */
    public TtlFeatureGate(
            BooleanSupplier inUse,
            MemberRecordCache members,
            MembershipWriter changes,
            OperationLeaseService leases,
            LeaderExecutor executor,
            ServingGate gate) {
        this.inUse = inUse;
        this.members = members;
        this.changes = changes;
        this.leases = leases;
        this.executor = executor;
        this.gate = gate;
    }

    /**
     * Returns an error if a member is too old. Followers also check this before forwarding, because an older leader
     * would not understand the request.
     */
    public Optional<ApiException> rejection() {
        List<String> outdated = inUse.getAsBoolean()
                ? List.of()
                : FormatCompatibilityChecker.incompatibleMembers(AgentFormats.WITH_TTL, members);
        return outdated.isEmpty()
                ? Optional.empty()
                : Optional.of(new ApiException(
                        ErrorCode.NOT_SUPPORTED,
                        "the agent on " + String.join(", ", outdated)
                                + " is too old for TTLs and sessions. Remedy: upgrade it (raftkvctl runbook show"
                                + " upgrade)"));
    }

    /**
     * Completes when TTL and session commands may be proposed.
     *
     * @return whether this call was the first use
     */
    public CompletableFuture<Boolean> enable(String caller) {
        return inUse.getAsBoolean() ? CompletableFuture.completedFuture(false) : enableOnce(caller);
    }

    private synchronized CompletableFuture<Boolean> enableOnce(String caller) {
        if (!enabling.isDone()) {
            return enabling.thenApply(first -> false);
        }
        enabling = executor.submitAsLeader(gate, changes, () -> {
            if (inUse.getAsBoolean()) {
                return false;
            }
            rejection().ifPresent(rejection -> {
                throw rejection;
            });
            requireNoOperation();
            changes.tick();
            log.info(
                    "first use of TTLs or sessions: version 1.1 can no longer read this cluster caller=\"{}\"", caller);
            return true;
        });
        return enabling;
    }

    /** Fails while an operation holds the lease, because it might be a downgrade. */
    private void requireNoOperation() {
        try {
            leases.require(OptionalLong.empty());
        } catch (ApiException rejected) {
            if (rejected.code() != ErrorCode.LEASE_HELD) {
                throw rejected;
            }
            throw new ApiException(
                    ErrorCode.NOT_SUPPORTED,
                    "TTLs and sessions cannot be used for the first time while an operation is changing"
                            + " the cluster. Try again when that operation has finished");
        }
    }
}
