package io.raftkv.ctl.base.cluster;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import io.raftkv.ctl.base.remedy.Action;
import io.raftkv.ctl.base.remedy.Remedy;
import java.time.Instant;
import java.util.List;

/**
 * A warning or failure detected in a cluster.
 *
 * @param node the affected node, or {@code null} for the whole cluster
 * @param advice the remedy, or {@code null} if the evidence already includes it
 * @param subject the limit or repository that the finding concerns, or {@code null}
 * @param sinceMillis when the condition began, or {@code null} if that was not recorded or not queried
 */
@JsonPropertyOrder({"severity", "code", "node", "evidence", "remedy", "actions", "if_lost"})
public record ClusterFinding(
        FindingSeverity severity,
        @JsonIgnore FindingCode kind,
        String node,
        String evidence,
        @JsonIgnore Remedy advice,
        @JsonIgnore String subject,
        Long sinceMillis) {
    public ClusterFinding(FindingSeverity severity, FindingCode kind, String node, String evidence, Remedy advice) {
        this(severity, kind, node, evidence, advice, null, null);
    }

    public ClusterFinding since(Instant time) {
        return new ClusterFinding(severity, kind, node, evidence, advice, subject, time.toEpochMilli());
    }

    public ClusterFinding withRemedy(Remedy other) {
        return new ClusterFinding(severity, kind, node, evidence, other, subject, sinceMillis);
    }

    public ClusterFinding withEvidence(String other) {
        return new ClusterFinding(severity, kind, node, other, advice, subject, sinceMillis);
    }

    public ClusterFinding about(String other) {
        return new ClusterFinding(severity, kind, node, evidence, advice, other, sinceMillis);
    }

    @JsonProperty("code")
    public String code() {
        return kind.name();
    }

    @JsonProperty("remedy")
    public String remedy() {
        return advice == null ? null : advice.text();
    }

    @JsonProperty("actions")
    List<Action> actions() {
        return advice == null ? List.of() : advice.actions();
    }

    @JsonProperty("if_lost")
    Remedy.LostHosts ifLost() {
        return advice == null ? null : advice.ifLost();
    }

    @JsonIgnore
    public boolean isFailure() {
        return severity == FindingSeverity.FAILURE;
    }
}
