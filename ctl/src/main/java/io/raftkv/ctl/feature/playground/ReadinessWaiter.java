package io.raftkv.ctl.feature.playground;

import io.raftkv.api.ExitCode;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.client.RejoinAdvice;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Waits until playground agents report readiness on {@code /ready}. */
final class ReadinessWaiter {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);
    private static final long POLL_MILLIS = 50;

    private final Playground playground;
    private final Duration timeout;
    private final Deadline deadline;

    /** @param timeout the total timeout for all nodes, starting at construction */
    ReadinessWaiter(Playground playground, Duration timeout) {
        this.playground = playground;
        this.timeout = timeout;
        this.deadline = Deadline.in(timeout);
    }

    /** @throws CtlException if the agent exits or is not ready in time; the message includes the tail of its log */
    void await(PlaygroundNode node) throws IOException {
        await(node, this::isReady);
    }

    /** Waits only until the agent responds, because no agent becomes ready without quorum. */
    void awaitResponse(PlaygroundNode node) throws IOException {
        await(node, this::responds);
    }

    /**
     * Waits until all nodes are voters. A node is ready shortly before it is promoted, and until then the playground
     * may not survive the loss of a node, which many users try first.
     *
     * @param node a ready node to query for the member list
     */
    void awaitAllVoting(PlaygroundNode node) throws IOException {
        await(node, this::reportsAllVoters);
    }

    private void await(PlaygroundNode node, Predicate<PlaygroundNode> condition) throws IOException {
        while (!condition.test(node)) {
            if (playground.isClosing()) {
                throw new CtlException(
                        ExitCode.INTERRUPTED, "interrupted: the agents that were started are stopped again");
            }
            if (playground.stateOf(node) == PlaygroundNodeState.DOWN) {
                throw new CtlException(ExitCode.FAILURE, node.id() + " exited during startup" + logTail(node));
            }
            Optional<String> fenceReason = fenceReason(node);
            if (fenceReason.isPresent()) {
                throw CtlException.failure(
                        node.id() + " is running but is fenced: " + fenceReason.get(),
                        RejoinAdvice.of(node.id()).text());
            }
            if (deadline.isExpired()) {
                throw new CtlException(
                        ExitCode.TIMEOUT,
                        node.id() + " is not ready after " + timeout.toSeconds() + "s" + logTail(node));
            }
            AgentProcess.sleep(POLL_MILLIS);
        }
    }

    private String logTail(PlaygroundNode node) throws IOException {
        return "; its log ends with\n" + playground.filesOf(node).logTail();
    }

    /** @return the response, or empty if the agent does not respond yet */
    private <T> Optional<T> query(PlaygroundNode node, Function<AgentClient, T> request) {
        Context nodeContext = playground.filesOf(node).contextOf(node);
        try (AgentClient agent = AgentClient.of(nodeContext, Optional.empty(), RESPONSE_TIMEOUT)) {
            return Optional.of(request.apply(agent));
        } catch (CtlException notYet) {
            return Optional.empty();
        }
    }

    boolean isReady(PlaygroundNode node) {
        return query(node, AgentClient::isReady).orElse(false);
    }

    /** Returns the reason that the node is fenced and will never become ready, if any. */
    private Optional<String> fenceReason(PlaygroundNode node) {
        return query(node, AgentClient::health).map(HealthResponse::problems).orElse(List.of()).stream()
                .filter(RejoinAdvice::isNeeded)
                .map(RejoinAdvice::describeProblem)
                .findFirst();
    }

    private boolean responds(PlaygroundNode node) {
        return query(node, agent -> node.id().equals(agent.health().nodeId())).orElse(false);
    }

    private boolean reportsAllVoters(PlaygroundNode node) {
        long voting = query(node, agent -> agent.nodes().nodes()).orElse(List.of()).stream()
                .filter(member -> "Voter".equals(member.suffrage()))
                .count();
        return voting == playground.nodes().size();
    }
}
