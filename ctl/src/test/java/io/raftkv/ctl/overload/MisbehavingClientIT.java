package io.raftkv.ctl.overload;

import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

/** Uses one node with low limits on watches and connections, and tries each misbehavior on one API. */
final class MisbehavingClientIT extends MisbehavingClientContract {
    @Override
    TestNode start(TestCluster nodes) {
        nodes.configureNewNodes(node -> node.set("watch.max_streams", "100").set("limits.max_connections", "100"));
        return nodes.single();
    }

    @Override
    Stream<Arguments> cases() {
        return Stream.of(
                arguments(Api.ETCD, Misbehavior.LEAKED_WATCHES),
                arguments(Api.CONSUL, Misbehavior.LARGE_LISTS),
                arguments(Api.NATIVE, Misbehavior.WRITE_BURST),
                arguments(Api.GATEWAY, Misbehavior.LEAKED_CONNECTIONS),
                arguments(Api.NATIVE, Misbehavior.STOPPED_READER),
                arguments(Api.ETCD, Misbehavior.LARGE_WRITE_BURST));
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
