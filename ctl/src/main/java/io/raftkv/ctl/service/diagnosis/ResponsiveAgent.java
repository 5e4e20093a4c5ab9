package io.raftkv.ctl.service.diagnosis;

import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.cluster.AgentClientProvider;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import java.time.Duration;
import java.util.List;

/** A node that responded to the last status check, and a client for it. */
public record ResponsiveAgent(NodeStatus node, AgentClient client) {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(1);

    /** Selects the agents that have just reported their statistics, for follow-up requests with a short timeout. */
    public static List<ResponsiveAgent> select(AgentClientProvider agents, ClusterStatus status) {
        return status.nodes().stream()
                .filter(node -> node.isUp() && node.http() != null && node.refusal() == null)
                .map(node ->
                        new ResponsiveAgent(node, agents.agentOf(status, node).withTimeout(REQUEST_TIMEOUT)))
                .toList();
    }
}
