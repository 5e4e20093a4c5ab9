package io.raftkv.it.disk;

import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Manages one loop disk per node for one test. Register it with a higher {@code @Order} than the cluster, so that it is
 * closed first. Teardown then kills the agents, unmounts their disks and finally deletes the directories.
 */
public final class LoopDisks implements AfterEachCallback {
    private final TestCluster cluster;
    private final Map<TestNode, LoopDisk> disks = new LinkedHashMap<>();

    public LoopDisks(TestCluster cluster) {
        this.cluster = cluster;
    }

    /** Gives each node that the cluster creates after this call its own disk of this size. */
    public void ofMebibytes(int size) {
        cluster.configureNewNodes(node -> under(node, size));
    }

    public void under(TestNode node, int sizeMebibytes) {
        disks.put(node, LoopDisk.under(node, sizeMebibytes));
    }

    public LoopDisk of(TestNode node) {
        return disks.get(node);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        cluster.alive().forEach(TestNode::kill9);
        disks.values().forEach(LoopDisk::close);
        disks.clear();
    }
}
