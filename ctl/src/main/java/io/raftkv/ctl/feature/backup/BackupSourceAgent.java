package io.raftkv.ctl.feature.backup;

import io.raftkv.ctl.base.client.AgentClient;

/** @param why in words, for the person who reads along */
record BackupSourceAgent(String nodeId, String why, AgentClient agent) {}
