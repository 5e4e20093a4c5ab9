package io.raftkv.ctl.base.cluster;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.client.AgentStartingException;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.util.DaemonThreads;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * Starts an empty node and reports why it has not joined yet. The start of a service blocks until the agent has joined,
 * and the agent retries indefinitely, so the reason is polled concurrently.
 *
 * @param healthCheck requests the node's health, which fails with the reason while the agent tries to join
 */
public record JoinWatcher(String node, Timeouts timeouts, Runnable healthCheck) {
    /**
     * Runs the start and waits until it has completed.
     *
     * @throws CtlException if the start fails, or if the join requests fail for longer than an election can explain
     */
    public void await(Runnable start, Consumer<String> listener) {
        CompletableFuture<Void> started = CompletableFuture.runAsync(start, task -> DaemonThreads.start("start", task));
        Deadline admission = null;
        while (!started.isDone()) {
            Optional<String> reason = waitReason();
            listener.accept(reason.orElse("its service is starting"));
            if (reason.isPresent() && admission == null) {
                admission = Deadline.in(timeouts.agreement());
            } else if (reason.isPresent() && admission.isExpired()) {
                throw CtlException.timeout(
                        node + " was not admitted within " + HumanDuration.format(timeouts.agreement())
                                + "; it is still " + reason.get(),
                        command(
                                "check that %s can reach these addresses, and has the cluster's certificates and secret;"
                                        + " for details: raftkvctl node logs %s",
                                node, node));
            }
            Deadline.in(timeouts.pollInterval()).pause(timeouts.pollInterval());
        }
        try {
            started.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    private Optional<String> waitReason() {
        try {
            healthCheck.run();
            return Optional.empty();
        } catch (CtlException e) {
            return e instanceof AgentStartingException starting ? starting.joinObstacle(node) : Optional.empty();
        }
    }
}
