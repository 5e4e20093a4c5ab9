package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.StateHeader;

/**
 * Caches the client value that was last read from a state. With the revision history, a conditional write needs that
 * value several times. The key must not be read here after it has changed. Not thread-safe.
 */
final class LastValueCache implements KeySpaceReader {
    private final KeySpaceReader state;
    private Bytes lastKey;
    private StoredValue lastValue;

    LastValueCache(KeySpaceReader state) {
        this.state = state;
    }

    @Override
    public StoredValue get(KeyNamespace namespace, Bytes key) {
        if (namespace != KeyNamespace.DATA) {
            return state.get(namespace, key);
        }
        if (!key.equals(lastKey)) {
            lastValue = state.get(namespace, key);
            lastKey = key;
        }
        return lastValue;
    }

    @Override
    public StateHeader header() {
        return state.header();
    }

    @Override
    public Bytes local(String name) {
        return state.local(name);
    }

    @Override
    public void scan(KeyNamespace namespace, KeyRange range, boolean reverse, ScanVisitor visitor) {
        state.scan(namespace, range, reverse, visitor);
    }
}
