package io.raftkv.ctl.base.cluster;

import io.raftkv.ctl.base.client.AgentClient;

/** Provides a client for a single node, at an address that is reachable from this machine. */
@FunctionalInterface
public interface AgentClientProvider {
    AgentClient agentOf(ClusterStatus status, NodeStatus node);
}
