package io.raftkv.node.bootstrap;

import io.raftkv.api.cluster.JoinResponse;
import java.util.Optional;

/** A member's acceptance or rejection of a join request. */
public sealed interface JoinOutcome {
    record Accepted(JoinResponse response) implements JoinOutcome {}

    /** @param remedy empty if the member has not reported one apart from the reason */
    record Refused(String reason, Optional<String> remedy, boolean needsRebuild) implements JoinOutcome {
        /** The names of the error's details that repeat the two parts of its message. */
        public static final String REASON = "reason";

        public static final String REMEDY = "remedy";
    }
}
