package io.raftkv.node.cluster;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.command.Command;
import io.raftkv.command.CommandResult;
import io.raftkv.command.Condition;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.Mutation;
import io.raftkv.node.write.CommandSubmitter;
import io.raftkv.raft.MembershipChangeException;
import io.raftkv.raft.RaftEngine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * Provides blocking versions of the two operations that membership procedures use: writing records and changing the
 * Raft configuration.
 */
public final class MembershipWriter {
    private final RaftEngine engine;
    private final CommandSubmitter writer;
    private final LeaderTracker leaderTracker;
    private final BooleanSupplier upToDate;
    private final Duration timeout;

    /** @param upToDate whether this node is the leader and has applied all entries from earlier terms */
    public MembershipWriter(
            RaftEngine engine,
            CommandSubmitter writer,
            LeaderTracker leaderTracker,
            BooleanSupplier upToDate,
            Duration timeout) {
        this.engine = engine;
        this.writer = writer;
        this.leaderTracker = leaderTracker;
        this.upToDate = upToDate;
        this.timeout = timeout;
    }

    public boolean isLeader() {
        return leaderTracker.notLeader().isEmpty();
    }

    /** Throws unless this node is the leader. */
    public void requireLeadership() {
        leaderTracker.notLeader().ifPresent(notLeader -> {
            throw notLeader;
        });
    }

    /**
     * Waits until this node has applied all entries committed by earlier leaders, because until then its view of the
     * members and the lease may be stale. Throws unless this node is the leader.
     */
    void awaitLeadership() {
        long startNanos = System.nanoTime();
        requireLeadership();
        while (!upToDate.getAsBoolean()) {
            if (System.nanoTime() - startNanos > timeout.toNanos()) {
                throw new ApiException(
                        ErrorCode.NO_LEADER,
                        "this node was just elected and is still applying entries from earlier leaders: nothing was changed;"
                                + " try again");
            }
            EnginePollPacer.pause();
            requireLeadership();
        }
    }

    /**
     * Writes records conditionally. If any has changed concurrently, writes nothing and fails with a retryable
     * conflict.
     */
    public void write(List<Condition> conditions, Mutation... mutations) {
        CommandResult result =
                writer.submitAndWait(new Command.Write(KeyNamespace.SYSTEM, conditions, List.of(mutations)));
        if (result instanceof CommandResult.ConditionFailed) {
            throw new ApiException(
                    ErrorCode.CONFLICT,
                    "the cluster changed while this request was being checked: nothing was changed; try again");
        }
    }

    /** Waits for a configuration change that the engine has started. */
    public void await(String description, CompletableFuture<Void> change) {
        try {
            change.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new ApiException(
                    ErrorCode.OUTCOME_UNKNOWN,
                    description
                            + " has started but is not confirmed yet; the leader continues with it, see /cluster/nodes");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof MembershipChangeException failed) {
                throw new ApiException(
                        ErrorCode.OUTCOME_UNKNOWN,
                        description + " failed (" + failed.getMessage() + "); the leader will retry");
            }
            throw leaderTracker.writeFailure(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ApiException(ErrorCode.OUTCOME_UNKNOWN, description + " was interrupted: this node is stopping");
        }
    }

    public RaftEngine engine() {
        return engine;
    }
}
