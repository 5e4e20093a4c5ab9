package io.raftkv.ctl.feature.member;

import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.AgentPackage;
import java.util.Optional;

/**
 * A new host, as the command line names it.
 *
 * @param address the node's Raft address
 * @param agent the package to install, or empty to copy a member's binary
 */
record NamedHost(NodeEntry entry, String address, Optional<AgentPackage> agent) {}
