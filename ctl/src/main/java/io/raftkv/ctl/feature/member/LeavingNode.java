package io.raftkv.ctl.feature.member;

/**
 * A node that leaves the cluster in a membership change.
 *
 * @param place the node's location, or {@code null} to leave its host untouched
 * @param ran whether the service was running and could be restarted with its data
 * @param aside the directory to move the data to, or {@code null} if there is no data
 * @param deletes whether the data is deleted
 * @param deletesCredentials whether the host's credentials are deleted; false in a journal from before version 2.0
 */
record LeavingNode(
        String id, MemberLocation place, String aside, boolean ran, boolean deletes, boolean deletesCredentials) {
    /** Returns a node whose host is left as it is. */
    static LeavingNode untouched(String id) {
        return new LeavingNode(id, null, null, false, false, false);
    }
}
