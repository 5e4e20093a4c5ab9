package io.raftkv.ctl.service.history;

/** How a spell compares with the earlier days. */
public enum AnomalyClassification {
    USUAL,
    UNUSUAL,
    /** It is far above the hours before it, but there are too few earlier days to compare it with. */
    NEW
}
