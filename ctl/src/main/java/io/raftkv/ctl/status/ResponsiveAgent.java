package io.raftkv.ctl.status;

import io.raftkv.ctl.client.AgentClient;
import io.raftkv.ctl.cluster.NodeStatus;

record ResponsiveAgent(NodeStatus node, AgentClient client) {}
