package io.raftkv.ctl.overload;

import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;

/** Uses one node with low limits on watches and connections. */
final class MisbehavingClientIT extends MisbehavingClientContract {
    @Override
    TestNode start(TestCluster nodes) {
        nodes.configureNewNodes(node -> node.set("watch.max_streams", "100").set("limits.max_connections", "100"));
        return nodes.single();
    }

    @Override
    int roundSize() {
        return 150;
    }

    @Override
    boolean runsDoctor(Api api, Misbehavior misbehavior) {
        return api == Api.ETCD && misbehavior == Misbehavior.LEAKED_WATCHES;
    }
}
