package io.raftkv.node.cluster;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.StoredValue;

/** Caches a single system record. Reads return this node's applied value and never block. */
public abstract class SingleRecordCache<T> implements SystemRecordCache {
    private final Bytes recordKey;
    private final Class<T> type;
    private final VersionedRecord<T> absent;
    private volatile VersionedRecord<T> current;

    public SingleRecordCache(Bytes recordKey, Class<T> type, T absent) {
        this.recordKey = recordKey;
        this.type = type;
        this.absent = new VersionedRecord<>(absent, 0);
        this.current = this.absent;
    }

    public VersionedRecord<T> current() {
        return current;
    }

    @Override
    public void load(KeySpaceReader reader) {
        update(reader.get(KeyNamespace.SYSTEM, recordKey));
    }

    @Override
    public void onApplied(Bytes key, StoredValue value) {
        if (key.equals(recordKey)) {
            update(value);
        }
    }

    private void update(StoredValue value) {
        current = value == null ? absent : SystemRecordCache.decode(value, type);
    }
}
