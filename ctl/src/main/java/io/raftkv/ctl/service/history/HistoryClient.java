package io.raftkv.ctl.service.history;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.history.HistoryResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.cluster.AgentLocator;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.ClockOffset;
import io.raftkv.ctl.base.host.Hosts;
import io.raftkv.ctl.base.output.CtlException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Asks nodes what they remember: the agent of a node that runs, the files on the machine of one that does not. */
public final class HistoryClient {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(10);

    private final ClusterStatus status;
    private final AgentLocator agents;
    private final Context context;
    private final Optional<Hosts> hosts;

    /** @param hosts gives access to the files of nodes that are down; if empty, those nodes are skipped */
    public HistoryClient(ClusterStatus status, AgentLocator agents, Context context, Optional<Hosts> hosts) {
        this.status = status;
        this.agents = agents;
        this.context = context;
        this.hosts = hosts;
    }

    /** Asks all at once. A node that tells nothing is no error: {@link NodeHistory#missing} says why. */
    public List<NodeHistory> of(List<NodeStatus> nodes, NodeHistoryQuery question) {
        return Parallel.each(nodes, node -> of(node, question));
    }

    public NodeHistory of(NodeStatus node, NodeHistoryQuery question) {
        try {
            if (node.isUp() && node.http() != null) {
                return ofAgent(node, question);
            }
            return hosts.flatMap(access -> context.node(node.id()).map(entry -> ofFiles(access, entry, question)))
                    .orElseGet(() -> NodeHistory.unknown(node.id(), "the node is down"));
        } catch (CtlException e) {
            boolean tooOld = e instanceof AgentException refusal
                    ? refusal.errorCode() == ErrorCode.UNKNOWN_PATH
                    : e.exitCode() == ExitCode.USAGE;
            return NodeHistory.unknown(
                    node.id(), tooOld ? NodeHistory.TOO_OLD : e.getMessage().replace(node.id() + ": ", ""));
        }
    }

    private NodeHistory ofAgent(NodeStatus node, NodeHistoryQuery question) {
        AgentClient agent = agents.agentOf(status, node).withTimeout(ANSWER_MAX);
        // Asked for nothing, it answers at once, so the time of that answer is known well.
        long before = System.currentTimeMillis();
        long there =
                agent.history(question.step(), Instant.EPOCH, Instant.EPOCH).nowMillis();
        long after = System.currentTimeMillis();
        Duration ahead = Duration.ofMillis(there >= before && there <= after ? 0 : there - (before + after) / 2);
        NodeHistoryQuery shifted = question.byClockAhead(ahead);
        return past(node.id(), agent.history(shifted.step(), shifted.since(), shifted.until()), ahead);
    }

    private static NodeHistory ofFiles(Hosts hosts, NodeEntry node, NodeHistoryQuery asked) {
        ClockOffset clock = hosts.host(node).clock();
        Duration ahead = Duration.ofMillis(Math.abs(clock.millis()) <= clock.errorMillis() ? 0 : clock.millis());
        NodeHistoryQuery question = asked.byClockAhead(ahead);
        StringBuilder answer = new StringBuilder();
        hosts.offlineAgent(node)
                .run(
                        List.of(
                                "past",
                                "--output=json",
                                "--step=" + question.step(),
                                "--since=" + question.since(),
                                "--until=" + question.until(),
                                node.dataDirectory().toString()),
                        answer::append);
        try {
            return past(node.id(), Json.mapper().readValue(answer.toString(), HistoryResponse.class), ahead);
        } catch (JsonProcessingException e) {
            return NodeHistory.unknown(node.id(), "the host returned output that cannot be parsed");
        }
    }

    private static NodeHistory past(String id, HistoryResponse told, Duration clockAhead) {
        Optional<Instant> oldest = Optional.ofNullable(told.oldestMillis()).map(Instant::ofEpochMilli);
        return new NodeHistory(id, told.samples(), told.events(), oldest, clockAhead, Optional.empty());
    }
}
