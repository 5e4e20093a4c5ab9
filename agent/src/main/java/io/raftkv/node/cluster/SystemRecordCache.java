package io.raftkv.node.cluster;

import io.raftkv.api.Json;
import io.raftkv.command.Bytes;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.StoredValue;
import io.raftkv.util.InvariantViolation;
import java.io.IOException;

/** A picture of some records of the system space, as this node has applied them. */
public interface SystemRecordCache {
    /** Reads everything anew: at start, and after the state was replaced. */
    void load(KeySpaceReader reader);

    /** Follows one change of the system space, {@code null} for a removed key; ignores keys that are not its own. */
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
