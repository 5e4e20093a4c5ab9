package io.raftkv.ctl.service.history;

import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ClusterVerdict;
import io.raftkv.ctl.base.cluster.ContextDrift;
import io.raftkv.ctl.base.cluster.NodeStatus;
import java.util.List;
import java.util.stream.Stream;

/** The status of a healthy three-node cluster that node2 leads, for tests that supply their own node histories. */
public final class SyntheticCluster {
    public static final long RESERVE = 512L << 20;
    public static final ClusterStatus STATUS = new ClusterStatus(
            "prod",
            "7f3a",
            1L,
            ClusterVerdict.HEALTHY,
            "node2",
            1L,
            3,
            1,
            Stream.of("node1", "node2", "node3").map(SyntheticCluster::node).toList(),
            List.of(),
            ContextDrift.NONE,
            null);

    private SyntheticCluster() {}

    private static NodeStatus node(String id) {
        return new NodeStatus(
                id, "-", "Voter", "up", "1.2.0", 1L, 0L, 1L, 1, 1, 1L, RESERVE, 1L, 1L, 1L, "1", false, true, true, id,
                id, null, List.of(), null);
    }
}
