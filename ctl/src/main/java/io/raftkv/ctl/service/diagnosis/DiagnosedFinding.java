package io.raftkv.ctl.service.diagnosis;

import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.remedy.Remedy;

/**
 * A finding after it has been compared with all other findings.
 *
 * @param original the finding as its check reported it
 * @param remedy the remedy that fits the situation, or {@code null} if there is none
 */
public record DiagnosedFinding(ClusterFinding original, FindingRole role, Remedy remedy) {
    /** Returns the finding to report. */
    public ClusterFinding finding() {
        return original.withRemedy(remedy);
    }
}
