package io.raftkv.ctl.service.rolling;

/**
 * A node's state at the start of a rolling update.
 *
 * @param bootId the boot ID of the process to replace, or {@code null} if the node was down and only needs to be
 *     started
 * @param led whether the node was the leader; leadership may have moved by the time it is updated
 * @param hung whether the process was running but unresponsive, in which case there is no boot ID
 */
public record RollingUpdateTarget(String id, String bootId, boolean voter, boolean led, boolean hung) {
    /**
     * Returns the position in the update order. Down nodes come first, so that the cluster is complete before any node
     * is stopped. Nonvoters are next, because their failure to start is harmless, then followers, and finally the
     * leader.
     */
    int rank() {
        if (bootId == null) {
            return 0;
        }
        return led ? 3 : voter ? 2 : 1;
    }
}
