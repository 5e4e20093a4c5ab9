package io.raftkv.ctl.base.cluster;

/** Indicates whether a finding affects the cluster's health verdict. */
public enum FindingSeverity {
    /** The cluster still counts as healthy. */
    WARNING,
    /** Makes the cluster degraded, or worse. */
    FAILURE
}
