package io.raftkv.node.cluster;

import io.raftkv.command.Bytes;
import io.raftkv.command.Condition;
import io.raftkv.command.Mutation;

/** Caches the {@link OperationLease} record from the applied state. */
public final class OperationLeaseCache extends SingleRecordCache<OperationLease> {
    private static final Bytes KEY = Bytes.utf8("lease");

    public OperationLeaseCache() {
        super(KEY, OperationLease.class, OperationLease.NONE);
    }

    public static Mutation put(OperationLease lease) {
        return new Mutation.Put(KEY, SystemRecordCache.encode(lease));
    }

    static Condition unchanged(VersionedRecord<OperationLease> since) {
        return new Condition.RevisionIs(KEY, since.revision());
    }
}
