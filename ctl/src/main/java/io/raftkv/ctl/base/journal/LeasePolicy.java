package io.raftkv.ctl.base.journal;

import java.util.function.IntPredicate;

/**
 * Which steps of an operation need the lease on changes to the cluster.
 *
 * @param steps by their number, from 1
 * @param withoutCluster whether the operation may also run on a lost cluster, which cannot give a lease: it then
 *     says so and continues
 * @param kept whether the lease is kept during a step that does not need it, because the cluster that gave it comes
 *     back
 */
public record LeasePolicy(IntPredicate steps, boolean withoutCluster, boolean kept) {
    /** Every step, and nothing without it. */
    public static final LeasePolicy ALL_STEPS = new LeasePolicy(step -> true, false, true);

    /** Of an operation that touches no cluster. */
    public static final LeasePolicy NONE = new LeasePolicy(step -> false, true, false);
}
