package io.raftkv.ctl.base.client;

import static io.raftkv.ctl.base.remedy.ActionKind.REBUILD;

import io.raftkv.api.HealthProblem;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.remedy.Remedy;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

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

    /** Returns whether an error comes from a joining agent that the cluster rejects until the node is rebuilt. */
    public static boolean isRejectedJoin(CtlException error) {
        return Stream.<Throwable>iterate(error, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof AgentException agent
                        && agent.detail(HealthProblem.NEEDS_REBUILD).equals("true"));
    }

    public static Remedy of(String id) {
        return REBUILD.on(id)
                .labeled("to add " + id + " back to the cluster")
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
