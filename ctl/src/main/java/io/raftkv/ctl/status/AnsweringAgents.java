package io.raftkv.ctl.status;

import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.client.AgentClient;
import io.raftkv.ctl.cluster.ClusterStatus;
import io.raftkv.ctl.cluster.NodeStatus;
import io.raftkv.ctl.context.NodeEntry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The agents that have just told their figures, for a further question that nobody wants to wait for. */
final class AnsweringAgents {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(1);

    private AnsweringAgents() {}

    record Agent(NodeStatus node, AgentClient client) {}

    /** The context's address comes first: the one that a node advertises may not be reachable from here. */
    static List<Agent> of(Invocation invocation, ClusterStatus status) {
        AgentClient all = invocation.client().withTimeout(ANSWER_MAX);
        return status.nodes().stream()
                .filter(node -> node.isUp() && node.http() != null && node.refusal() == null)
                .map(node -> {
                    Optional<String> known =
                            invocation.context().node(node.id()).map(NodeEntry::http);
                    return new Agent(node, status.nodes().size() == 1 ? all : all.at(known.orElse(node.http())));
                })
                .toList();
    }
}
