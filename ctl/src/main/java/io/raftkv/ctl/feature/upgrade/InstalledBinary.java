package io.raftkv.ctl.feature.upgrade;

import io.raftkv.ctl.base.cluster.AgentVersions;
import java.util.List;
import java.util.Optional;

/**
 * A node's installed binary, and the binary that it ran before.
 *
 * @param version the version that the node reports, or {@code null} if it is unknown
 */
record InstalledBinary(String node, String version, Optional<String> checksum, Optional<String> previous) {
    /**
     * Returns the nodes that a rollback changes. A node that already runs another node's previous binary is left out:
     * the upgrade did not reach it, and its own previous binary belongs to an earlier upgrade.
     */
    static List<String> toRollBack(List<InstalledBinary> nodes) {
        return nodes.stream()
                .filter(node -> nodes.stream().noneMatch(node::isRollbackTargetOf))
                .map(InstalledBinary::node)
                .toList();
    }

    /** If two nodes each ran the other's binary before, the older version is the target. */
    private boolean isRollbackTargetOf(InstalledBinary other) {
        return checksum.isPresent()
                && checksum.equals(other.previous)
                && (!previous.equals(other.checksum) || AgentVersions.isOlder(version, other.version));
    }
}
