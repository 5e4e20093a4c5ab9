package io.raftkv.ctl.base.cluster;

public enum FindingSeverity {
    /** Good to know; the cluster is healthy all the same. */
    WARNING,
    /** Makes the cluster degraded, or worse. */
    FAILURE
}
