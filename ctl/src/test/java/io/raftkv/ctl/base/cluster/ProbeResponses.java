package io.raftkv.ctl.base.cluster;

import io.raftkv.api.cluster.NodesResponse;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.api.node.StatsResponse;
import io.raftkv.ctl.base.client.ClusterTag;
import io.raftkv.ctl.base.client.TransportFailures;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.output.CtlException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Assembles a cluster's status from given responses, as {@link ClusterProbe} does from real ones. */
public final class ProbeResponses {
    private final List<NodeProbeResult> probes = new ArrayList<>();

    public void respond(
            String endpoint,
            ClusterTag tag,
            HealthResponse health,
            NodesResponse nodes,
            Optional<StatsResponse> stats) {
        probes.add(new NodeProbeResult(
                endpoint,
                Optional.of(nodes),
                stats,
                Optional.of(health),
                Optional.of(tag),
                Optional.empty(),
                Optional.empty()));
    }

    public void fail(String endpoint, CtlException failure) {
        probes.add(NodeProbeResult.failed(
                endpoint,
                failure == TransportFailures.REFUSED ? "connection refused" : NodeStatus.TIMED_OUT + "2.5 s",
                failure));
    }

    public ClusterStatus status(Context context) {
        return new ClusterStatusAssembler(context, probes, probe -> true).collect(endpoint -> Map.of());
    }
}
