package io.raftkv.ctl.feature.backup.create;

import io.raftkv.ctl.base.client.AgentClient;

/**
 * An agent from which a backup can be streamed.
 *
 * @param reason a human-readable reason for selecting the agent
 */
record BackupSourceAgent(String nodeId, String reason, AgentClient agent) {}
