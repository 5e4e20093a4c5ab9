package io.raftkv.ctl.overload;

import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import org.junit.jupiter.api.Tag;

/** Uses a follower of three nodes with the default limits on watches and connections. */
@Tag("weekly-processes")
final class MisbehavingClientAtScaleIT extends MisbehavingClientContract {
    @Override
    TestNode start(TestCluster nodes) {
        nodes.voters(3);
        return nodes.awaitFollower();
    }

    @Override
    int roundSize() {
        return 2000;
    }

    @Override
    boolean runsDoctor(Api api, Misbehavior misbehavior) {
        return true;
    }
}
