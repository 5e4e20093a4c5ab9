package io.raftkv.node.bootstrap;

import io.raftkv.api.cluster.JoinResponse;

/** What a member said to a node that wants to join. */
public sealed interface JoinOutcome {
    record Accepted(JoinResponse response) implements JoinOutcome {}

    /** @param reason the member's own text, including the remedy */
    record Refused(String reason) implements JoinOutcome {}
}
