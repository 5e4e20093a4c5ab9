package io.raftkv.ctl.base.cluster;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import io.raftkv.api.HealthProblem;
import java.time.Instant;

/**
 * A warning or failure detected in a cluster.
 *
 * @param node the affected node, or {@code null} for the whole cluster
 * @param problem the problem, whose message is the observed evidence
 * @param sinceMillis when the condition began, or {@code null} if that was not recorded or not queried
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

    public ClusterFinding withRemedy(String remedy) {
        return new ClusterFinding(
                severity, node, new HealthProblem(code(), evidence(), remedy, problem.details()), sinceMillis);
    }

    @JsonProperty("code")
    public String code() {
        return problem.code();
    }

    @JsonProperty("evidence")
    public String evidence() {
        return problem.message();
    }

    /** Returns the remedy, or {@code null} if the evidence already includes it. */
    @JsonProperty("remedy")
    public String remedy() {
        return problem.remedy();
    }

    @JsonIgnore
    public boolean isFailure() {
        return severity == FindingSeverity.FAILURE;
    }
}
