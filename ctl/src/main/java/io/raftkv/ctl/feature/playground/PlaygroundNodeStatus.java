package io.raftkv.ctl.feature.playground;

/**
 * What a playground knows of one of its nodes without asking it.
 *
 * @param pid {@code null} when it does not run
 */
record PlaygroundNodeStatus(String id, PlaygroundNodeState state, String url, Long pid, String dataDir, String log) {}
