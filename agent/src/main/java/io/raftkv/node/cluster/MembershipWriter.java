package io.raftkv.node.cluster;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.command.Command;
import io.raftkv.command.CommandResult;
import io.raftkv.command.Condition;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.Mutation;
import io.raftkv.node.write.CommandWriter;
import io.raftkv.raft.MembershipChangeException;
import io.raftkv.raft.RaftEngine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/** The two operations of a membership procedure, made blocking: writing records and changing the configuration. */
public final class MembershipWriter {
    private final RaftEngine engine;
    private final CommandWriter writer;
    private final LeaderTracker leaderTracker;
    private final BooleanSupplier upToDate;
    private final Duration timeout;

    /** @param upToDate whether this node leads and has applied everything of earlier terms */
    public MembershipWriter(
            RaftEngine engine,
            CommandWriter writer,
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

    /** Fails unless this node leads. */
    public void requireLeadership() {
        leaderTracker.notLeader().ifPresent(notLeader -> {
            throw notLeader;
        });
    }

    /**
     * Fails unless this node leads. Returns once it has applied everything that earlier leaders committed. Before that,
     * its view of the members and of the lease may be out of date.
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
            LeaderExecutor.pause();
            requireLeadership();
        }
    }

    /**
     * Writes records. If one of them has changed in the meantime, nothing is written, and the caller is told to try
     * again.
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

    /** Writes the service clock, and nothing else. */
    void tick() {
        writer.submitAndWait(Command.Expire.TICK);
    }

    /** Waits for a change of the configuration that the engine has started. */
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
