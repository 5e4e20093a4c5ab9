package io.raftkv.ctl.service.diagnosis;

import io.raftkv.ctl.base.cluster.AgentClientProvider;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import java.time.Duration;
import java.util.List;

/** Selects the agents that have just reported their statistics, for follow-up requests with a short timeout. */
public final class ResponsiveAgentSelector {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(1);

    private ResponsiveAgentSelector() {}

    public static List<ResponsiveAgent> of(AgentClientProvider agents, ClusterStatus status) {
        return status.nodes().stream()
                .filter(node -> node.isUp() && node.http() != null && node.refusal() == null)
                .map(node ->
                        new ResponsiveAgent(node, agents.agentOf(status, node).withTimeout(REQUEST_TIMEOUT)))
                .toList();
    }
}
