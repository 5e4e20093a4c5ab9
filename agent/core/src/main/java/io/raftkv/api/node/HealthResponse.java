package io.raftkv.api.node;

import io.raftkv.api.HealthProblem;
import java.util.List;

/**
 * {@code GET /health} and {@code GET /ready}.
 *
 * @param status {@code healthy} or {@code degraded}; for {@code /ready} {@code ready} or {@code not ready};
 *     {@code joining} or {@code founding} while the node waits for others before it can start
 * @param reasons in words, empty when healthy
 * @param problems the same for programs; {@code null} from agents of versions 1.0 and 1.1
 * @param votes whether this node takes part in the votes of its cluster, which a degraded one may well do; {@code
 *     null} where it is not told: by {@code /ready}, by a check that hangs, and by agents of version 1.0.0
 */
public record HealthResponse(
        String status, String nodeId, List<String> reasons, Boolean votes, List<HealthProblem> problems) {
    public static HealthResponse of(String status, String nodeId, List<HealthProblem> problems, Boolean votes) {
        return new HealthResponse(
                status, nodeId, problems.stream().map(HealthProblem::text).toList(), votes, problems);
    }
}
