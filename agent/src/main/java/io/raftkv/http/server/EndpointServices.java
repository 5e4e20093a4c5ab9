package io.raftkv.http.server;

import io.raftkv.history.HistoryRecorder;
import io.raftkv.node.KvService;
import io.raftkv.node.NodeService;
import io.raftkv.node.cluster.LeaseService;
import io.raftkv.node.expiry.SessionService;
import io.raftkv.node.member.ClusterService;
import io.raftkv.node.token.TokenService;
import io.raftkv.node.watch.WatchHub;
import java.util.Optional;

/**
 * What the node does for requests.
 *
 * @param watches empty if they are switched off
 */
public record EndpointServices(
        KvService kv,
        SessionService sessions,
        ClusterService cluster,
        LeaseService leases,
        TokenService tokens,
        NodeService node,
        Optional<WatchHub> watches,
        HistoryRecorder chronicle) {}
