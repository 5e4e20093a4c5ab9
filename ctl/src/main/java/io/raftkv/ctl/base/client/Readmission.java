package io.raftkv.ctl.base.client;

import io.raftkv.api.Problem;
import java.util.Set;

/** The one way back into the cluster for a node that is fenced: superseded, removed, replaced, or without its files. */
public final class Readmission {
    private static final Set<String> NEEDED_FOR =
            Set.of(Problem.SUPERSEDED, Problem.REMOVED, Problem.OLD_COPY, Problem.REPLACED, Problem.FILES_DELETED);

    private Readmission() {}

    /** @param id of the node, or {@code ID} */
    public static String of(String id) {
        return "to add " + (id.equals("ID") ? "the node" : id) + " back to the cluster: raftkvctl replace " + id
                + "; its existing files are kept (see the replace runbook)";
    }

    /** Whether the node is out for good, so that waiting for it is no use. */
    public static boolean isNeeded(Problem problem) {
        return NEEDED_FOR.contains(problem.code());
    }

    /** What an agent says of itself, without the remedy that it adds: there shall be one remedy only. */
    public static String fact(Problem problem) {
        return isNeeded(problem) ? problem.message() : problem.text();
    }
}
