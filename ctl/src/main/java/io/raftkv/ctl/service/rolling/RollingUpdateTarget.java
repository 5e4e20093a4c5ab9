package io.raftkv.ctl.service.rolling;

/**
 * @param bootId of the process that is to be replaced; {@code null} for a node that was down, and is only started
 * @param led whether it led when this began: it may not any more when its turn comes, and another one may
 * @param hung whether its process ran when this began, and did not answer; then there is no boot id
 */
public record RollingUpdateTarget(String id, String bootId, boolean voter, boolean led, boolean hung) {
    /**
     * First the nodes that are down, so that the cluster is complete before any node is stopped; then the nonvoters,
     * where a change that does not start does no harm; then the followers; the leader last.
     */
    int rank() {
        if (bootId == null) {
            return 0;
        }
        return led ? 3 : voter ? 2 : 1;
    }
}
