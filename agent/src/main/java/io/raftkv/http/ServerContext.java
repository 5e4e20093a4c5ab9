package io.raftkv.http;

import io.raftkv.node.NodeService;
import java.util.concurrent.Executor;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.PreEncodedHttpField;

/** What every exchange of one server shares. */
public final class ServerContext {
    static final String CLUSTER_HEADER = "X-Raftkv-Cluster";

    private final NodeService node;
    private final Executor pool;
    private final RequestRecorder recorder;
    private final BodyBudget bodyBudget;
    private final BodyBudget responseBudget;
    private final LeaderForwarder forwarder;
    private volatile ClusterField clusterField = new ClusterField("", null);

    public ServerContext(
            NodeService node,
            Executor pool,
            RequestRecorder recorder,
            BodyBudget bodyBudget,
            BodyBudget responseBudget,
            LeaderForwarder forwarder) {
        this.node = node;
        this.pool = pool;
        this.recorder = recorder;
        this.bodyBudget = bodyBudget;
        this.responseBudget = responseBudget;
        this.forwarder = forwarder;
    }

    String nodeId() {
        return node.nodeId();
    }

    public Executor pool() {
        return pool;
    }

    RequestRecorder recorder() {
        return recorder;
    }

    BodyBudget bodyBudget() {
        return bodyBudget;
    }

    /** For large answers that wait for their clients to take them. */
    BodyBudget responseBudget() {
        return responseBudget;
    }

    LeaderForwarder forwarder() {
        return forwarder;
    }

    /** The header that names cluster and epoch; {@code null} while the node does not know them. */
    HttpField clusterField() {
        String tag = node.clusterTag();
        ClusterField current = clusterField;
        if (!current.tag().equals(tag)) {
            // Encoded once per change of epoch, not once per answer.
            current = new ClusterField(tag, new PreEncodedHttpField(CLUSTER_HEADER, tag));
            clusterField = current;
        }
        return current.field();
    }

    private record ClusterField(String tag, HttpField field) {}
}
