package io.raftkv.ctl.base.cluster;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import io.raftkv.api.HealthProblem;
import java.time.Instant;

/**
 * Something worth knowing about a cluster.
 *
 * @param node whom it is about; {@code null} for the whole cluster
 * @param problem its message is the evidence: what was seen
 * @param sinceMillis since when it has been so; {@code null} if nobody remembers, or nobody was asked
 */
@JsonPropertyOrder({"severity", "code", "node", "evidence", "remedy"})
public record ClusterFinding(
        FindingSeverity severity, String node, @JsonIgnore HealthProblem problem, Long sinceMillis) {
    public ClusterFinding(FindingSeverity severity, String node, HealthProblem problem) {
        this(severity, node, problem, null);
    }

    public ClusterFinding since(Instant time) {
        return new ClusterFinding(severity, node, problem, time.toEpochMilli());
    }

    @JsonProperty("code")
    public String code() {
        return problem.code();
    }

    @JsonProperty("evidence")
    public String evidence() {
        return problem.message();
    }

    /** {@code null} where the evidence says it. */
    @JsonProperty("remedy")
    public String remedy() {
        return problem.remedy();
    }

    @JsonIgnore
    public boolean isFailure() {
        return severity == FindingSeverity.FAILURE;
    }
}
