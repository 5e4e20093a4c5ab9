package io.raftkv.ctl.base.cluster;

import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.ClusterTag;
import io.raftkv.ctl.base.output.CtlException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Chooses between a node's configured address and the address at which it responded to a probe. The configured address
 * is preferred, because the other may be a load balancer, but it can be a name that only the node's container can
 * resolve.
 */
public final class NodeAddressSelector {
    private static final Duration PROBE_TIMEOUT = Duration.ofMillis(2500);

    private final Map<String, String> respondedAt = new ConcurrentHashMap<>();
    private final Set<String> unreachable = ConcurrentHashMap.newKeySet();

    void responded(String nodeId, String endpoint) {
        respondedAt.put(nodeId, endpoint);
    }

    public String choose(AgentClient client, NodeStatus node, String configured) {
        String responded = node.isUp() ? respondedAt.get(node.id()) : null;
        if (responded == null || responded.equals(configured)) {
            return configured;
        }
        if (configured == null || unreachable.contains(configured)) {
            return responded;
        }
        return leadsTo(node, client, configured) ? configured : responded;
    }

    private boolean leadsTo(NodeStatus node, AgentClient client, String address) {
        try {
            AgentClient agent = client.at(address).withTimeout(PROBE_TIMEOUT);
            return node.id().equals(agent.health().nodeId())
                    && Objects.equals(
                            node.cluster(),
                            agent.cluster().map(ClusterTag::toString).orElse(null));
        } catch (CtlException e) {
            unreachable.add(address);
            return false;
        }
    }
}
