package io.raftkv.ctl.service.history;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.raftkv.api.Json;
import io.raftkv.api.history.HistoryResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.cluster.AgentClientProvider;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.ClockOffset;
import io.raftkv.ctl.base.host.HostConnector;
import io.raftkv.ctl.base.output.CtlException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Fetches node histories: from the agent if a node is running, and otherwise from the files on its host.
 *
 * @param readFromHosts gives access to the files of nodes that are down; if empty, those nodes are skipped
 */
public record HistoryClient(
        ClusterStatus status, AgentClientProvider agents, Context context, Optional<HostConnector> readFromHosts) {

    /**
     * Queries the nodes in parallel. An unavailable history is not an error; {@link NodeHistory#missing} gives the
     * reason.
     */
    public List<NodeHistory> fetch(List<NodeStatus> nodes, NodeHistoryQuery nodeHistoryQuery) {
        return Parallel.map(nodes, node -> fetch(node, nodeHistoryQuery));
    }

    public NodeHistory fetch(NodeStatus node, NodeHistoryQuery nodeHistoryQuery) {
        return read(node, nodeHistoryQuery).withoutLeadershipOfOtherClusters(status.clusterId());
    }

    private NodeHistory read(NodeStatus node, NodeHistoryQuery nodeHistoryQuery) {
        try {
            if (node.isUp() && node.http() != null) {
                return fetchFromAgent(node, nodeHistoryQuery);
            }
            return readFromHosts
                    .flatMap(access ->
                            context.node(node.id()).map(entry -> fetchFromFiles(access, entry, nodeHistoryQuery)))
                    .orElseGet(() -> NodeHistory.unavailable(node.id(), "the node " + node.describeOutage()));
        } catch (CtlException e) {
            return NodeHistory.unavailable(node.id(), e.getMessage().replace(node.id() + ": ", ""));
        }
    }

    private NodeHistory fetchFromAgent(NodeStatus node, NodeHistoryQuery nodeHistoryQuery) {
        AgentClient agent = agents.agentOf(status, node);
        // An empty query returns immediately, which gives an accurate clock offset.
        long before = System.currentTimeMillis();
        long nodeMillis = agent.history(nodeHistoryQuery.step(), Instant.EPOCH, Instant.EPOCH)
                .nowMillis();
        long after = System.currentTimeMillis();
        Duration ahead =
                Duration.ofMillis(nodeMillis >= before && nodeMillis <= after ? 0 : nodeMillis - (before + after) / 2);
        NodeHistoryQuery shifted = nodeHistoryQuery.shiftedBy(ahead);
        return toHistory(node.id(), agent.history(shifted.step(), shifted.since(), shifted.until()), ahead);
    }

    private static NodeHistory fetchFromFiles(HostConnector readFromHosts, NodeEntry node, NodeHistoryQuery requested) {
        ClockOffset clock = readFromHosts.host(node).clock();
        Duration ahead = Duration.ofMillis(Math.abs(clock.millis()) <= clock.errorMillis() ? 0 : clock.millis());
        NodeHistoryQuery nodeHistoryQuery = requested.shiftedBy(ahead);
        StringBuilder output = new StringBuilder();
        readFromHosts
                .offlineAgent(node)
                .run(
                        List.of(
                                "past",
                                "--output=json",
                                "--step=" + nodeHistoryQuery.step(),
                                "--since=" + nodeHistoryQuery.since(),
                                "--until=" + nodeHistoryQuery.until(),
                                node.dataDirectory().toString()),
                        output::append);
        try {
            return toHistory(node.id(), Json.mapper().readValue(output.toString(), HistoryResponse.class), ahead);
        } catch (JsonProcessingException e) {
            return NodeHistory.unavailable(node.id(), "the host returned output that cannot be parsed");
        }
    }

    private static NodeHistory toHistory(String id, HistoryResponse response, Duration clockAhead) {
        Optional<Instant> oldest = Optional.ofNullable(response.oldestMillis()).map(Instant::ofEpochMilli);
        return new NodeHistory(id, response.samples(), response.events(), oldest, clockAhead, Optional.empty());
    }
}
