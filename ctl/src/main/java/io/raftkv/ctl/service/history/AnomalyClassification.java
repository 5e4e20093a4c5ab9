package io.raftkv.ctl.service.history;

/** Classifies an anomaly by comparing it with previous days. */
public enum AnomalyClassification {
    USUAL,
    UNUSUAL,
    /** The level is far above that of the preceding hours, but there are too few previous days to compare with. */
    NEW
}
