package io.raftkv.ctl.base.client;

import io.raftkv.api.HealthProblem;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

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

    private static final Pattern AGENT_REMEDY =
            Pattern.compile("Remedy: (?:to add it back, )?run raftkvctl replace (\\w[\\w.-]*):");

    private RejoinAdvice() {}

    /** Returns the remedy for the node that a fenced agent's error message names, or empty for any other message. */
    public static Optional<String> in(String message) {
        return AGENT_REMEDY.matcher(message).results().findFirst().map(match -> of(match.group(1)));
    }

    /**
     * Returns the remedy.
     *
     * @param id the node ID, or the placeholder {@code ID}
     */
    public static String of(String id) {
        return "to add " + (id.equals("ID") ? "the node" : id) + " back to the cluster: raftkvctl replace " + id
                + "; its existing files are kept (see the replace runbook)";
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
