package io.raftkv.ctl.cluster;

import io.raftkv.ctl.client.AgentClient;

/** Provides a client for a single node, at an address that is reachable from this machine. */
@FunctionalInterface
public interface AgentLocator {
    AgentClient agentOf(ClusterStatus status, NodeStatus node);
}
