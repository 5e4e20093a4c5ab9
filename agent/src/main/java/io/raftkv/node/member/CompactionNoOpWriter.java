package io.raftkv.node.member;

import io.raftkv.command.Bytes;
import io.raftkv.command.Condition;
import io.raftkv.node.cluster.MembershipWriter;
import java.util.List;
import java.util.function.BooleanSupplier;

/** A leader's task that appends empty entries while any member is compacting, because each new snapshot needs a new index. */
public final class CompactionNoOpWriter implements Runnable {
    /** Holds for a key that is never written. The entry changes nothing, and every version can apply it. */
    private static final Condition ALWAYS = new Condition.RevisionIs(Bytes.utf8("no-op"), 0);

    private final BooleanSupplier compactingLocally;
    private final ClusterView view;
    private final MembershipWriter changes;

    public CompactionNoOpWriter(BooleanSupplier compactingLocally, ClusterView view, MembershipWriter changes) {
        this.compactingLocally = compactingLocally;
        this.view = view;
        this.changes = changes;
    }

    @Override
    public void run() {
        if (changes.isLeader() && (compactingLocally.getAsBoolean() || view.isAnyPeerCompacting())) {
            changes.write(List.of(ALWAYS));
        }
    }
}
