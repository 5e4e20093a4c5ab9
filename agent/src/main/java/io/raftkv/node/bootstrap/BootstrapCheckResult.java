package io.raftkv.node.bootstrap;

import io.raftkv.node.bootstrap.BootstrapCheckResult.Finding;

/**
 * The result of checking for an existing cluster before bootstrap.
 *
 * @param text an explanation for the operator that names the source
 */
record BootstrapCheckResult(Finding finding, String text) {

    /** The most severe result among the responses. */
    enum Finding {
        /** No peer was queried, none responded, or the responding nodes have no cluster. */
        NOTHING,
        /** There is a live cluster, and this node is not a member of it. */
        NOT_MEMBER,
        /**
         * There is a live cluster, but the responding member is still catching up and does not know whether this node
         * belongs to it.
         */
        UNSURE,
        /** A Raft request arrived at this node's address, so a group still has a member there. */
        ADDRESSED,
        /** A live member counts this node as a member of its cluster. */
        MEMBER
    }

    static BootstrapCheckResult none() {
        return new BootstrapCheckResult(Finding.NOTHING, "");
    }
}
