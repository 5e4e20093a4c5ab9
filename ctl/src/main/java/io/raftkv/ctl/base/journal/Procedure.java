package io.raftkv.ctl.base.journal;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.output.UncheckedIo;
import io.raftkv.util.Check;
import java.util.List;
import java.util.Optional;

/**
 * A multi-step change, which serves both as the plan shown to the operator and as the steps to execute.
 *
 * @param kind the name of the {@link OperationKind} that can rebuild the procedure
 * @param title a description that names the target
 * @param subject the resource that only one procedure may work on at a time, such as {@code context prod}
 * @param clusterId the cluster's ID, if known
 * @param parameters the data needed to rebuild the procedure, which must not contain secrets
 * @param consequences the procedure's effects and risks
 */
public record Procedure(
        String kind,
        String title,
        String subject,
        Optional<String> clusterId,
        JsonNode parameters,
        List<Step> steps,
        List<String> consequences) {
    public Procedure {
        steps = List.copyOf(steps);
        consequences = List.copyOf(consequences);
        Check.argument(!steps.isEmpty(), "procedure %s has no steps", kind);
    }

    /**
     * Creates a procedure that works on a context's cluster.
     *
     * @param clusterId {@code null} if unknown
     * @param parameters a record, which {@link Operation#parameters} later returns
     */
    public static Procedure ofContext(
            String kind,
            String title,
            String context,
            String clusterId,
            Object parameters,
            List<Step> steps,
            List<String> consequences) {
        JsonNode json = Json.mapper().valueToTree(parameters);
        return new Procedure(
                kind, title, "context " + context, Optional.ofNullable(clusterId), json, steps, consequences);
    }

    /** Deserializes journaled parameters to the given type. */
    public static <T> T readParameters(JsonNode journaled, Class<T> type) {
        return UncheckedIo.get(() -> Json.mapper().treeToValue(journaled, type));
    }

    public List<String> stepNames() {
        return steps.stream().map(Step::name).toList();
    }

    public List<String> stepDescriptions() {
        return steps.stream().map(Step::description).toList();
    }
}
