package io.raftkv.ctl.feature.member;

import io.raftkv.ctl.base.context.NodeEntry;

/**
 * A node that joins the cluster in a membership change.
 *
 * @param address the advertised Raft address
 * @param instance the new data directory's instance ID, or {@code null} for the bootstrap node and for a node that
 *     an abandoned operation has already added
 * @param aside the directory to move existing data to, or {@code null} if there is no data
 * @param ran whether the service was running before the change
 * @param comesBack whether a member with this ID exists and must be removed first
 * @param bytes the estimated amount of data to transfer, or 0 if unknown
 * @param outfit the software to install, or {@code null} if it is already installed
 * @param emptyMount true if the data directory is an empty mount point, which needs {@code aside} without having data
 */
record JoiningNode(
        MemberLocation place,
        String address,
        String instance,
        String aside,
        boolean ran,
        boolean nonvoter,
        boolean comesBack,
        long bytes,
        AgentInstallSpec outfit,
        Boolean emptyMount) {
    /** Returns a voter of a new cluster, whose host has no data. */
    static JoiningNode ofNewCluster(NodeEntry entry, String address, String instance, AgentInstallSpec outfit) {
        return new JoiningNode(MemberLocation.of(entry), address, instance, null, false, false, false, 0, outfit, null);
    }

    boolean hasOldData() {
        return aside != null && !Boolean.TRUE.equals(emptyMount);
    }

    String id() {
        return place.id();
    }

    NodeEntry entry() {
        return place.entry();
    }
}
