package io.raftkv.ctl.feature.playground;

/**
 * A playground node's process state, URL and paths, determined without contacting the agent.
 *
 * @param pid the process ID, or {@code null} if the node is not running
 */
record PlaygroundNodeStatus(String id, PlaygroundNodeState state, String url, Long pid, String dataDir, String log) {}
