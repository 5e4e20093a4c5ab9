package io.raftkv.http.etcd;

import io.raftkv.auth.Authenticator;
import io.raftkv.http.dispatch.StreamMessageDispatcher;
import io.raftkv.http.endpoint.InstrumentedKvService;
import io.raftkv.metrics.WatchMetrics;
import io.raftkv.node.NodeService;
import io.raftkv.node.RevisionServices;
import io.raftkv.node.member.ClusterService;
import io.raftkv.node.watch.WatchHub;
import java.util.Optional;

/**
 * The parts of the node and its HTTP server that the etcd API uses.
 *
 * @param keyMetrics records the metrics of key operations
 */
public record EtcdBackend(
        RevisionServices revisions,
        InstrumentedKvService keyMetrics,
        ClusterService cluster,
        NodeService node,
        Authenticator authenticator,
        Optional<WatchHub> watches,
        WatchMetrics watchMetrics,

        StreamMessageDispatcher messages,
        int keySizeBytesMax) {}
