package io.raftkv.ctl.base.client;

import static io.raftkv.ctl.base.remedy.ActionKind.REBUILD;

import io.raftkv.api.HealthProblem;
import io.raftkv.ctl.base.remedy.Remedy;
import java.util.Optional;
import java.util.Set;

/**
 * Explains how a fenced node can rejoin the cluster. The remedy is the same whether the node was superseded, removed or
 * replaced, or lost its files.
 */
public final class RejoinAdvice {
    private static final Set<String> FENCED_CODES = Set.of(
            HealthProblem.SUPERSEDED,
            HealthProblem.REMOVED,
            HealthProblem.OLD_COPY,
            HealthProblem.REPLACED,
            HealthProblem.FILES_DELETED);

    private RejoinAdvice() {}

    /** Returns the remedy for the node that a fenced agent's error message names, or empty for any other message. */
    public static Optional<Remedy> in(String message) {
        return LegacyMessageParser.fencedNode(message).map(RejoinAdvice::of);
    }

    /**
     * Returns the remedy.
     *
     * @param id the node ID, or the placeholder {@code ID}
     */
    public static Remedy of(String id) {
        return REBUILD.on(id)
                .labeled("to add " + (id.equals("ID") ? "the node" : id) + " back to the cluster")
                .or("its existing files are kept (see the replace runbook)");
    }

    /** Returns whether the node is permanently fenced, so that waiting for it is pointless. */
    public static boolean isNeeded(HealthProblem problem) {
        return FENCED_CODES.contains(problem.code());
    }

    /** Describes the problem. For a fenced node, the agent's own remedy is omitted so that only one is shown. */
    public static String describeProblem(HealthProblem problem) {
        return isNeeded(problem) ? problem.message() : problem.text();
    }
}
