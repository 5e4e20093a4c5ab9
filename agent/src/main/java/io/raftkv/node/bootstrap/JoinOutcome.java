package io.raftkv.node.bootstrap;

import io.raftkv.api.cluster.JoinResponse;

/** A member's acceptance or rejection of a join request. */
public sealed interface JoinOutcome {
    record Accepted(JoinResponse response) implements JoinOutcome {}

    /** @param reason the member's error message, including the remedy */
    record Refused(String reason, boolean needsRebuild) implements JoinOutcome {}
}
