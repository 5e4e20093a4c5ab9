package io.raftkv.ctl.service.diagnosis;

import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.cluster.NodeStatus;

public record ResponsiveAgent(NodeStatus node, AgentClient client) {}
