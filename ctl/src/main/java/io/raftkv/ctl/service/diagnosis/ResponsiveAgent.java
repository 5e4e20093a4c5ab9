package io.raftkv.ctl.service.diagnosis;

import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.cluster.NodeStatus;

/** A node that responded to the last status check, and a client for it. */
public record ResponsiveAgent(NodeStatus node, AgentClient client) {}
