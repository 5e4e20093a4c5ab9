package io.raftkv.ctl.feature.playground;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.client.LegacyHealthParser;
import io.raftkv.ctl.base.client.RejoinAdvice;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Waits until agents answer on {@code /ready} that they serve. */
final class ReadinessWaiter {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(2);
    private static final long POLL_MILLIS = 50;

    private final Playground playground;
    private final Duration atMost;
    private final Deadline deadline;

    /** @param atMost from now on, for all nodes together */
    ReadinessWaiter(Playground playground, Duration atMost) {
        this.playground = playground;
        this.atMost = atMost;
        this.deadline = Deadline.in(atMost);
    }

    /** @throws CtlException when the agent ended, or is not ready in time; with the end of its log */
    void await(PlaygroundNode node) throws IOException {
        await(node, this::isReady);
    }

    /** The same, for an agent that answers at all: without a majority none is ever ready. */
    void awaitAnswer(PlaygroundNode node) throws IOException {
        await(node, this::answers);
    }

    /**
     * A node is ready to serve a moment before it may vote. Until all can vote, the playground does not survive the
     * loss of a node, which is what many people will try first.
     *
     * @param node one that is ready; it is asked about all
     */
    void awaitAllVoting(PlaygroundNode node) throws IOException {
        await(node, this::saysThatAllVote);
    }

    private void await(PlaygroundNode node, Predicate<PlaygroundNode> condition) throws IOException {
        while (!condition.test(node)) {
            if (playground.isClosing()) {
                throw new CtlException(
                        ExitCode.INTERRUPTED, "interrupted: the agents that were started are stopped again");
            }
            if (playground.stateOf(node) == PlaygroundNodeState.DOWN) {
                throw new CtlException(ExitCode.FAILURE, node.id() + " exited during startup" + endOfLog(node));
            }
            Optional<String> fence = fence(node);
            if (fence.isPresent()) {
                throw new CtlException(
                        ExitCode.FAILURE,
                        node.id() + " is running but is fenced: " + fence.get(),
                        RejoinAdvice.of(node.id()));
            }
            if (deadline.isOver()) {
                throw new CtlException(
                        ExitCode.TIMEOUT,
                        node.id() + " is not ready after " + atMost.toSeconds() + "s" + endOfLog(node));
            }
            pause();
        }
    }

    private String endOfLog(PlaygroundNode node) throws IOException {
        return "; its log ends with\n" + playground.filesOf(node).endOfLog();
    }

    /** @return empty as long as it does not answer */
    private <T> Optional<T> ask(PlaygroundNode node, Function<AgentClient, T> question) {
        Context itself = playground.filesOf(node).contextOf(node);
        try (AgentClient agent = AgentClient.of(itself, Optional.empty(), ANSWER_MAX)) {
            return Optional.of(question.apply(agent));
        } catch (CtlException notYet) {
            return Optional.empty();
        }
    }

    boolean isReady(PlaygroundNode node) {
        return ask(node, AgentClient::isReady).orElse(false);
    }

    /** Why it will never be ready, however long anybody waits. */
    private Optional<String> fence(PlaygroundNode node) {
        return ask(node, AgentClient::health).map(LegacyHealthParser::problems).orElse(List.of()).stream()
                .filter(RejoinAdvice::isNeeded)
                .map(RejoinAdvice::fact)
                .findFirst();
    }

    private boolean answers(PlaygroundNode node) {
        return ask(node, agent -> node.id().equals(agent.health().nodeId())).orElse(false);
    }

    private boolean saysThatAllVote(PlaygroundNode node) {
        long voting = ask(node, agent -> agent.nodes().nodes()).orElse(List.of()).stream()
                .filter(member -> "Voter".equals(member.suffrage()))
                .count();
        return voting == playground.nodes().size();
    }

    private static void pause() {
        try {
            Thread.sleep(POLL_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CtlException(ExitCode.INTERRUPTED, "interrupted while waiting for an agent");
        }
    }
}
