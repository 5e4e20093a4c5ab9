package io.raftkv.ctl.base.cluster;

/** A cluster's overall health. */
public enum ClusterVerdict {
    /** All members are up and agree, and the cluster has its full fault tolerance. */
    HEALTHY,
    /** The cluster serves requests, but needs attention. */
    DEGRADED,
    /** The cluster has no leader and cannot accept writes. */
    UNAVAILABLE,
    /** No agent responded. */
    UNREACHABLE
}
