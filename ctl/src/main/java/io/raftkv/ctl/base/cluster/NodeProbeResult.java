package io.raftkv.ctl.base.cluster;

import io.raftkv.api.cluster.NodeView;
import io.raftkv.api.cluster.NodesResponse;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.api.node.StatsResponse;
import io.raftkv.ctl.base.client.ClusterTag;
import io.raftkv.ctl.base.output.CtlException;
import java.util.List;
import java.util.Optional;

/**
 * One agent's responses to a status probe, or the reason that the probe failed.
 *
 * @param stats empty if the agent did not respond or denied access to its stats
 * @param failure the failure message, or empty if the agent responded
 * @param refusal the exception that the probe or the stats request failed with
 */
record NodeProbeResult(
        String endpoint,
        Optional<NodesResponse> nodes,
        Optional<StatsResponse> stats,
        Optional<HealthResponse> health,
        Optional<ClusterTag> tag,
        Optional<String> failure,
        Optional<CtlException> refusal) {
    /** @param refusal {@code null} if there was no response at all */
    static NodeProbeResult failed(String endpoint, String reason, CtlException refusal) {
        return new NodeProbeResult(
                endpoint,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(reason),
                Optional.ofNullable(refusal));
    }

    /** Returns the ID that the node reported, if any. */
    Optional<String> nodeId() {
        return health.map(HealthResponse::nodeId)
                .or(() -> stats.map(response -> response.node().id()));
    }

    List<NodeView> members() {
        return nodes.map(NodesResponse::nodes).orElse(List.of());
    }

    Optional<String> clusterId() {
        return tag.map(ClusterTag::clusterId);
    }

    boolean isStandalone() {
        return stats.filter(response -> response.node().standalone()).isPresent();
    }

    List<String> logVoters() {
        return stats.map(response -> response.raft().logVoters()).orElse(List.of());
    }
}
