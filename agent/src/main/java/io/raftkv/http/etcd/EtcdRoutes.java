package io.raftkv.http.etcd;

import com.google.common.base.Suppliers;
import io.raftkv.http.Route;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Defines the routes of the etcd API. Every node has them, because any node may become the leader of a follower that has
 * an etcd port. The endpoints are created on first use, so that other clusters do not load the message classes.
 */
public final class EtcdRoutes {
    private final Supplier<EtcdEndpoints> endpoints;

    public EtcdRoutes(EtcdBackend backend) {
        this.endpoints = Suppliers.memoize(() -> new EtcdEndpoints(backend));
    }

    public List<Route> list() {
        return Stream.of(EtcdRpc.values())
                .map(rpc -> rpc.route(exchange -> endpoints.get().serve(rpc, exchange)))
                .toList();
    }

    /** Ends all streams, including those that start before the next {@link #acceptStreams}. */
    public void endStreams(String reason) {
        endpoints.get().endStreams(reason);
    }

    public void acceptStreams() {
        endpoints.get().acceptStreams();
    }
}
