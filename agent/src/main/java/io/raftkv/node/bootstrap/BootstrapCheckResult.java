package io.raftkv.node.bootstrap;

import io.raftkv.node.bootstrap.BootstrapCheckResult.Finding;

/**
 * What other members know about a node that is about to found a cluster.
 *
 * @param text for the operator: who said so
 */
record BootstrapCheckResult(Finding finding, String text) {

    /** The most serious answer. */
    enum Finding {
        /** Nobody was asked, nobody answered, or the answers came from nodes without a cluster. */
        NOTHING,
        /** There is a live cluster, and this node is not a member of it. */
        STRANGER,
        /**
         * There is a live cluster, but the member that answered is still catching up and cannot say whether this
         * node belongs to it.
         */
        UNSURE,
        /** Somebody sent a Raft request to this node's address, so a group still counts on it. */
        ADDRESSED,
        /** A live member counts this node as one of its own. */
        MEMBER
    }

    static BootstrapCheckResult none() {
        return new BootstrapCheckResult(Finding.NOTHING, "");
    }
}
