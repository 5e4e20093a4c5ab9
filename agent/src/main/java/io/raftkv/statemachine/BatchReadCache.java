package io.raftkv.statemachine;

import com.google.common.collect.Lists;
import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.StateHeader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Caches the client values that one batch of entries reads. Reading the replaced value costs more than the rest of a
 * write, and a write can need it three times: for a condition or a scan, for the state hash and for the revision
 * history. A key must not be read here after it has changed. Not thread-safe.
 */
final class BatchReadCache implements KeySpaceReader {
    private static final long BYTES_MAX = 4 << 20;
    private static final int ENTRY_BYTES = 200;

    /** Fewer reads take less time than waking another thread. */
    private static final int KEYS_PER_TASK = 128;

    private final KeySpaceReader state;
    private final Map<Bytes, Optional<StoredValue>> values = new HashMap<>();
    private long bytes;

    BatchReadCache(KeySpaceReader state) {
        this.state = state;
    }

    /** Reads as many of the keys as fit, on all cores. Their order lets neighbors share the store's blocks. */
    void prefetch(List<Bytes> keys) {
        if (keys.size() < 2 * KEYS_PER_TASK) {
            return;
        }
        AtomicLong total = new AtomicLong(bytes);
        Lists.partition(keys.stream().sorted().toList(), KEYS_PER_TASK).parallelStream()
                .map(part -> read(part, total))
                .toList()
                .forEach(values::putAll);
        bytes = total.get();
    }

    private Map<Bytes, Optional<StoredValue>> read(List<Bytes> keys, AtomicLong total) {
        Map<Bytes, Optional<StoredValue>> part = new HashMap<>();
        for (Bytes key : keys) {
            if (total.get() >= BYTES_MAX / 2) {
                break;
            }
            StoredValue value = state.get(KeyNamespace.DATA, key);
            total.addAndGet(sizeBytes(key, value));
            part.put(key, Optional.ofNullable(value));
        }
        return part;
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
            bytes += sizeBytes(key, value);
        }
        return value;
    }

    private static long sizeBytes(Bytes key, StoredValue value) {
        return ENTRY_BYTES + key.length() + (value == null ? 0L : value.value().length());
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
