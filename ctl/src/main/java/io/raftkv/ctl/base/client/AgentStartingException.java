package io.raftkv.ctl.base.client;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.ctl.base.output.CtlException;
import java.util.Map;
import java.util.Optional;

/** Signals that an agent is waiting for other nodes before it can start. The agent's error is wrapped to prevent retries. */
public final class AgentStartingException extends CtlException {
    private static final long serialVersionUID = 1L;

    private final transient HealthResponse health;

    public AgentStartingException(HealthResponse health) {
        this(health, asError(health));
    }

    private AgentStartingException(HealthResponse health, AgentException cause) {
        super(ExitCode.FAILURE, cause.getMessage(), null, cause);
        this.health = health;
    }

    /** Returns why the given node has not joined yet, or empty if the agent is another node or is not joining. */
    public Optional<String> joinObstacle(String node) {
        return node.equals(health.nodeId()) && health.status().equals("joining")
                ? Optional.of(String.join("; ", health.reasons()))
                : Optional.empty();
    }

    private static AgentException asError(HealthResponse health) {
        return new AgentException(
                ErrorCode.NOT_READY,
                health.nodeId() + " is " + health.status() + ": " + String.join("; ", health.reasons()),
                health.problems().stream()
                        .map(HealthProblem::details)
                        .filter(details -> details.containsKey(HealthProblem.NEEDS_REBUILD))
                        .findFirst()
                        .orElse(Map.of()));
    }
}
