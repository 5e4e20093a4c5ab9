package io.raftkv.http;

import io.raftkv.node.NodeService;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.PreEncodedHttpField;

/** The state shared by all exchanges of one server. */
public final class ServerContext {
    static final String CLUSTER_HEADER = "X-Raftkv-Cluster";

    private final NodeService node;
    private final Executor pool;
    private final ExchangeObserver recorder;
    private final ServerLimits limits;
    private final BiPredicate<Exchange, Throwable> forwarder;
    private volatile ClusterField clusterField = new ClusterField("", null);

    /** @param forwarder takes over an exchange that failed for lack of a leader, or returns false */
    public ServerContext(
            NodeService node,
            Executor pool,
            ExchangeObserver recorder,
            ServerLimits limits,
            BiPredicate<Exchange, Throwable> forwarder) {
        this.node = node;
        this.pool = pool;
        this.recorder = recorder;
        this.limits = limits;
        this.forwarder = forwarder;
    }

    public String nodeId() {
        return node.nodeId();
    }

    public Executor pool() {
        return pool;
    }

    public ExchangeObserver recorder() {
        return recorder;
    }

    public ServerLimits limits() {
        return limits;
    }

    boolean tryReroute(Exchange exchange, Throwable cause) {
        return forwarder.test(exchange, cause);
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
