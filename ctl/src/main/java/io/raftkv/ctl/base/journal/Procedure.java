package io.raftkv.ctl.base.journal;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import io.raftkv.util.Check;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;

/**
 * What is to be done: the plan that an operator is shown, and the steps that are carried out, in one object.
 *
 * @param kind which {@code ProcedureKind} can build it again
 * @param title with the name of what is touched
 * @param subject what no two procedures may work on at once, e.g. {@code context prod}
 * @param clusterId where it is known
 * @param parameters all that the kind needs to build it again; no secrets
 * @param consequences what will be different afterwards, and what could go wrong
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
     * One that works on the cluster of a context.
     *
     * @param clusterId {@code null} where it is not known
     * @param parameters a record, which {@link Operation#parameters} gives back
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

    /** The parameters as their kind knows them, of what a journal has. */
    public static <T> T readParameters(JsonNode journaled, Class<T> type) {
        try {
            return Json.mapper().treeToValue(journaled, type);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    public List<String> stepNames() {
        return steps.stream().map(Step::name).toList();
    }
}
