package io.raftkv.ctl.service.diagnosis;

/** A finding's relation to the other findings.  */
public enum FindingRole {
    /** The finding's remedy can be applied now. */
    ACTIONABLE,
    /** Another problem has to be resolved first, and the remedy names that problem. */
    DEFERRED,
    /** Another finding reports the same problem and supplies the remedy. Text output omits the finding. */
    SYMPTOM
}
