package io.raftkv.ctl.backup;

import io.raftkv.ctl.client.AgentClient;

/** @param why in words, for the person who reads along */
record BackupSourceAgent(String nodeId, String why, AgentClient agent) {}
