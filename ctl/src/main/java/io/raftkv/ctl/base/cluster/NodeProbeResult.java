package io.raftkv.ctl.base.cluster;

import io.raftkv.api.cluster.NodesResponse;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.api.node.StatsResponse;
import io.raftkv.ctl.base.client.ClusterTag;
import io.raftkv.ctl.base.output.CtlException;
import java.util.Optional;

/**
 * What one agent said, or why it said nothing.
 *
 * @param stats empty when it did not answer, or keeps its figures to itself
 * @param failure in words, empty when it answered
 * @param refusal why it did not answer, or kept its figures to itself
 */
record NodeProbeResult(
        String endpoint,
        Optional<NodesResponse> nodes,
        Optional<StatsResponse> stats,
        Optional<HealthResponse> health,
        Optional<ClusterTag> tag,
        Optional<String> failure,
        Optional<CtlException> refusal) {
    /** @param refusal {@code null} where it said nothing at all */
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

    /** The node's own id, where it told it. */
    Optional<String> nodeId() {
        return health.map(HealthResponse::nodeId)
                .or(() -> stats.map(response -> response.node().id()));
    }
}
