package io.raftkv.ctl.service.diagnosis;

import io.raftkv.ctl.base.cluster.ClusterFinding;

/**
 * A finding after it has been compared with all other findings.
 *
 * @param original the finding as its check reported it
 * @param remedy the remedy that fits the situation, or {@code null} if there is none
 */
public record DiagnosedFinding(ClusterFinding original, FindingRole role, String remedy) {
    /** Returns the finding to report. */
    public ClusterFinding finding() {
        return original.withRemedy(remedy);
    }
}
