package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.StateHeader;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Caches the client values that one batch of entries reads. Reading the replaced value costs more than the rest of a
 * write, and a write can need it three times: for a condition or a scan, for the state hash and for the revision
 * history. A key must not be read here after it has changed. Not thread-safe.
 */
final class BatchReadCache implements KeySpaceReader {
    private static final long BYTES_MAX = 4 << 20;

    private final KeySpace state;
    private final Map<Bytes, Optional<StoredValue>> values = new LinkedHashMap<>();
    private long bytes;

    BatchReadCache(KeySpace state) {
        this.state = state;
    }

    /** Leaves half of the memory for other reads, because a full cache is cleared. */
    void prefetch(List<Bytes> keys) {
        state.prefetch(keys, BYTES_MAX / 2)
                .forEach((key, value) -> remember(KeyNamespace.DATA, key, value.orElse(null)));
    }

    @Override
    public StoredValue get(KeyNamespace namespace, Bytes key) {
        Optional<StoredValue> cached = namespace == KeyNamespace.DATA ? values.get(key) : null;
        return cached != null ? cached.orElse(null) : remember(namespace, key, state.get(namespace, key));
    }

    @Override
    public void scan(KeyNamespace namespace, KeyRange range, boolean reverse, ScanVisitor visitor) {
        state.scan(namespace, range, reverse, (key, value) -> visitor.visit(key, remember(namespace, key, value)));
    }

    private StoredValue remember(KeyNamespace namespace, Bytes key, StoredValue value) {
        if (namespace == KeyNamespace.DATA) {
            if (bytes >= BYTES_MAX) {
                values.clear();
                bytes = 0;
            }
            values.put(key, Optional.ofNullable(value));
            bytes += KeySpace.heapBytes(key, value);
        }
        return value;
    }

    @Override
    public StateHeader header() {
        return state.header();
    }

    @Override
    public Bytes local(String name) {
        return state.local(name);
    }
}
