package io.raftkv.http;

import io.raftkv.node.KvService;
import io.raftkv.node.NodeService;
import io.raftkv.node.expiry.SessionService;
import io.raftkv.node.member.ClusterService;
import io.raftkv.node.member.LeaseService;
import io.raftkv.node.member.TokenService;
import io.raftkv.node.watch.Watches;
import io.raftkv.past.Chronicle;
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
        Optional<Watches> watches,
        Chronicle chronicle) {}
