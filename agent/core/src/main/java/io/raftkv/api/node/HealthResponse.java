package io.raftkv.api.node;

import io.raftkv.api.HealthProblem;
import java.util.List;

/**
 * The response to {@code GET /health} and {@code GET /ready}.
 *
 * @param status {@code healthy} or {@code degraded}; for {@code /ready}, {@code ready} or {@code not ready};
 *     {@code joining} or {@code founding} while the node waits for other nodes before it can start
 * @param reasons the human-readable problems; empty when healthy
 * @param problems the same problems in machine-readable form
 * @param votes whether the node participates in voting, which a degraded node may still do; {@code null} from
 *     {@code /ready}, and from a check that hangs
 */
public record HealthResponse(
        String status, String nodeId, List<String> reasons, Boolean votes, List<HealthProblem> problems) {
    public HealthResponse {
        problems = problems == null ? List.of() : problems;
    }

    public static HealthResponse of(String status, String nodeId, List<HealthProblem> problems, Boolean votes) {
        return new HealthResponse(
                status, nodeId, problems.stream().map(HealthProblem::text).toList(), votes, problems);
    }
}
