package io.raftkv.node.cluster;

import io.raftkv.api.Json;
import io.raftkv.command.Bytes;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.StoredValue;
import io.raftkv.util.InvariantViolation;
import java.io.IOException;

/** Caches a set of records from the system key space, as applied on this node. */
public interface SystemRecordCache {
    /** Reloads all records. Called at startup and after the state is replaced. */
    void load(KeySpaceReader reader);

    /**
     * Applies one change to the system key space, ignoring unrelated keys. The value is {@code null} for a deleted key.
     */
    void onApplied(Bytes key, StoredValue value);

    static <T> VersionedRecord<T> decode(StoredValue value, Class<T> type) {
        try {
            return new VersionedRecord<>(Json.mapper().readValue(value.value().unsafeArray(), type), value.revision());
        } catch (IOException e) {
            throw new InvariantViolation("a record of the system space is not " + type.getSimpleName(), e);
        }
    }

    static Bytes encode(Object record) {
        return Bytes.wrap(Json.bytes(record));
    }
}
