package io.raftkv.ctl.base.journal;

import java.util.function.IntPredicate;

/**
 * Defines which steps of an operation need the operation lease.
 *
 * @param steps tests a 1-based step number
 * @param withoutCluster whether the operation prints a notice and continues if the cluster is down and cannot grant a
 *     lease
 * @param kept whether the lease is retained during steps that do not need it, because the cluster that granted it will
 *     return
 */
public record LeasePolicy(IntPredicate steps, boolean withoutCluster, boolean kept) {
    /** Requires the lease for every step. */
    public static final LeasePolicy ALL_STEPS = new LeasePolicy(step -> true, false, true);

    /** Requires no lease, for operations that do not touch a cluster. */
    public static final LeasePolicy NONE = new LeasePolicy(step -> false, true, false);
}
