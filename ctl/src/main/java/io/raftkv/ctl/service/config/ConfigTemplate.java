package io.raftkv.ctl.service.config;

import java.util.List;

/**
 * A configuration that replaces the packaged configuration as the starting point for a new node.
 *
 * @param file the path on the node's host, which must exist by the time the node is configured
 * @param edits the changes that give the node its ID and addresses
 */
public record ConfigTemplate(String file, int raftPort, List<ConfigEdit> edits) {}
