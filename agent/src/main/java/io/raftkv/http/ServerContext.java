package io.raftkv.http;

import io.raftkv.node.NodeService;
import java.util.concurrent.Executor;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.http.PreEncodedHttpField;
import org.eclipse.jetty.server.ConnectionMetaData;

/** The state shared by all exchanges of one server. */
public final class ServerContext {
    static final String CLUSTER_HEADER = "X-Raftkv-Cluster";

    private final NodeService node;
    private final Executor pool;
    private final RequestRecorder recorder;
    private final BodyMemoryBudget bodyBudget;
    private final BodyMemoryBudget responseBudget;
    private final LeaderForwarder forwarder;
    private volatile ClusterField clusterField = new ClusterField("", null);

    public ServerContext(
            NodeService node,
            Executor pool,
            RequestRecorder recorder,
            BodyMemoryBudget bodyBudget,
            BodyMemoryBudget responseBudget,
            LeaderForwarder forwarder) {
        this.node = node;
        this.pool = pool;
        this.recorder = recorder;
        this.bodyBudget = bodyBudget;
        this.responseBudget = responseBudget;
        this.forwarder = forwarder;
    }

    /** Gives each HTTP/2 connection a share of the budgets, because its many streams could otherwise exhaust them. */
    ServerContext forConnection(ConnectionMetaData connection) {
        if (connection.getHttpVersion() != HttpVersion.HTTP_2) {
            return this;
        }
        if (connection.getAttribute(ServerContext.class.getName()) instanceof ServerContext known) {
            return known;
        }
        ServerContext own =
                new ServerContext(node, pool, recorder, bodyBudget.newShare(), responseBudget.newShare(), forwarder);
        connection.setAttribute(ServerContext.class.getName(), own);
        return own;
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

    BodyMemoryBudget bodyBudget() {
        return bodyBudget;
    }

    /** Returns the budget for large responses that clients have not yet read. */
    BodyMemoryBudget responseBudget() {
        return responseBudget;
    }

    LeaderForwarder forwarder() {
        return forwarder;
    }

    /** Returns the header that identifies the cluster and epoch, or {@code null} while they are unknown. */
    HttpField clusterField() {
        String tag = node.clusterTag();
        ClusterField current = clusterField;
        if (!current.tag().equals(tag)) {
            // Encode the header once per epoch instead of once per response.
            current = new ClusterField(tag, new PreEncodedHttpField(CLUSTER_HEADER, tag));
            clusterField = current;
        }
        return current.field();
    }

    private record ClusterField(String tag, HttpField field) {}
}
