package io.raftkv.ctl.base.client;

import io.raftkv.api.HealthProblem;
import java.util.Set;

/** The one way back into the cluster for a node that is fenced: superseded, removed, replaced, or without its files. */
public final class RejoinAdvice {
    private static final Set<String> FENCED_CODES = Set.of(
            HealthProblem.SUPERSEDED,
            HealthProblem.REMOVED,
            HealthProblem.OLD_COPY,
            HealthProblem.REPLACED,
            HealthProblem.FILES_DELETED);

    private RejoinAdvice() {}

    /** @param id of the node, or {@code ID} */
    public static String of(String id) {
        return "to add " + (id.equals("ID") ? "the node" : id) + " back to the cluster: raftkvctl replace " + id
                + "; its existing files are kept (see the replace runbook)";
    }

    /** Whether the node is out for good, so that waiting for it is no use. */
    public static boolean isNeeded(HealthProblem problem) {
        return FENCED_CODES.contains(problem.code());
    }

    /** What an agent says of itself, without the remedy that it adds: there shall be one remedy only. */
    public static String describeProblem(HealthProblem problem) {
        return isNeeded(problem) ? problem.message() : problem.text();
    }
}
