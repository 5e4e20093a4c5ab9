package io.raftkv.ctl.status;

import io.raftkv.ctl.cluster.AgentLocator;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.client.AgentClient;
import io.raftkv.ctl.cluster.ClusterStatus;
import io.raftkv.ctl.cluster.NodeStatus;
import java.time.Duration;
import java.util.List;

/** The agents that have just told their figures, for a further question that nobody wants to wait for. */
final class AnsweringAgents {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(1);

    private AnsweringAgents() {}

    record Agent(NodeStatus node, AgentClient client) {}

    static List<Agent> of(AgentLocator agents, ClusterStatus status) {
        return status.nodes().stream()
                .filter(node -> node.isUp() && node.http() != null && node.refusal() == null)
                .map(node -> new Agent(node, agents.agentOf(status, node).withTimeout(ANSWER_MAX)))
                .toList();
    }
}
