package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.util.Check;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The net effect of a sequence of entries on the key space: each changed key's new value, or {@code null} for a
 * removal.
 */
public final class ChangeSet implements KeyOverlay {

    // Sorted, because the state machine's iteration order must never depend on hash codes.
    private final SortedMap<SpaceKey, StoredValue> byKey = new TreeMap<>();
    private final SortedMap<String, Bytes> local = new TreeMap<>();

    @Override
    public boolean contains(KeyNamespace keyNamespace, Bytes key) {
        return byKey.containsKey(new SpaceKey(keyNamespace, key));
    }

    @Override
    public StoredValue get(KeyNamespace keyNamespace, Bytes key) {
        return byKey.get(new SpaceKey(keyNamespace, key));
    }

    public void put(KeyNamespace keyNamespace, Bytes key, StoredValue value) {
        byKey.put(new SpaceKey(keyNamespace, key), value);
    }

    public void remove(KeyNamespace keyNamespace, Bytes key) {
        byKey.put(new SpaceKey(keyNamespace, key), null);
    }

    /**
     * Sets a local value, which is committed, checkpointed and restored with the keys but belongs to no space and is
     * excluded from the state hash. Local values hold replica metadata for this exact applied index, such as the active
     * Raft configuration.
     *
     * @param name consists of lowercase letters, digits, dots and dashes
     */
    public void putLocal(String name, Bytes value) {
        Check.argument(name.matches("[a-z0-9.-]+"), "not a name of a local value: %s", name);
        local.put(name, value);
    }

    public void forEach(BiConsumer<SpaceKey, StoredValue> visitor) {
        byKey.forEach(visitor);
    }

    @Override
    public Iterator<Bytes> keysIn(KeyNamespace keyNamespace, KeyRange range, boolean reverse) {
        Deque<Bytes> keys = new ArrayDeque<>();
        for (SpaceKey changed :
                byKey.tailMap(new SpaceKey(keyNamespace, range.start())).keySet()) {
            if (changed.space() != keyNamespace || !range.contains(changed.key())) {
                break;
            }
            keys.add(changed.key());
        }
        return reverse ? keys.descendingIterator() : keys.iterator();
    }

    /** Drops the changes in a range that has an end. */
    public void discard(KeyNamespace keyNamespace, KeyRange range) {
        byKey.subMap(new SpaceKey(keyNamespace, range.start()), new SpaceKey(keyNamespace, range.end()))
                .clear();
    }

    /** Returns the changes in key order. A {@code null} value is a removal. */
    public Set<Map.Entry<SpaceKey, StoredValue>> entries() {
        return Collections.unmodifiableSet(byKey.entrySet());
    }

    /** Returns the pending local values. */
    public Set<Map.Entry<String, Bytes>> localEntries() {
        return Collections.unmodifiableSet(local.entrySet());
    }
}
