package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.StateHash;

/**
 * Caches the metadata that a write needs about the value it replaces, for recently written data keys. Reading the old
 * value from the store costs more than the rest of the write. Not thread-safe.
 *
 * <p>The cache is four-way set associative and evicts the oldest key in a set. Overwriting a key allocates nothing
 * here, because the garbage collector would repeatedly copy such long-lived objects.
 */
final class ValueMetadataCache {
    /** Longer keys are not cached, so that the slot count bounds memory use. */
    static final int KEY_BYTES_MAX = 64;
    /** A slot and its key take up to 140 bytes, so the cache uses about a fifteenth of the heap at most. */
    private static final long HEAP_BYTES_PER_SLOT = 2048;

    private static final int SLOTS_MIN = 1 << 10;
    private static final int SLOTS_MAX = 1 << 20;
    /** Number of adjacent slots that a key may occupy. */
    private static final int WAYS = 4;
    /** Each slot holds the revision, the size and both halves of the hash. */
    private static final int LONGS_PER_SLOT = 4;

    private final int slotsMax;
    private Bytes[] keys = new Bytes[SLOTS_MIN];

    /** Spares a lookup the memory accesses to compare other keys. */
    private int[] keyHashes = new int[SLOTS_MIN];

    private long[] metadata = new long[SLOTS_MIN * LONGS_PER_SLOT];
    private int evictions;

    ValueMetadataCache(long heapBytes) {
        slotsMax = (int) Math.max(SLOTS_MIN, Long.highestOneBit(Math.min(SLOTS_MAX, heapBytes / HEAP_BYTES_PER_SLOT)));
    }

    /** Returns the cached metadata, or {@code null} on a miss, in which case the store may still have a value. */
    ValueMetadata get(KeyNamespace keyNamespace, Bytes key) {
        int slot = keyNamespace == KeyNamespace.DATA ? find(key) : -1;
        if (slot < 0) {
            return null;
        }
        int offset = slot * LONGS_PER_SLOT;
        return new ValueMetadata(
                metadata[offset],
                metadata[offset + 1],
                new StateHash(metadata[offset + 2], metadata[offset + 3]),
                null);
    }

    boolean contains(Bytes key) {
        return find(key) >= 0;
    }

    void put(KeyNamespace keyNamespace, Bytes key, ValueMetadata value) {
        if (keyNamespace != KeyNamespace.DATA || key.length() > KEY_BYTES_MAX) {
            return;
        }
        if (value.expiry() != null) {
            remove(keyNamespace, key);
            return;
        }
        int slot = find(key);
        if (slot < 0) {
            slot = allocateSlot(key);
        }
        int offset = slot * LONGS_PER_SLOT;
        metadata[offset] = value.revision();
        metadata[offset + 1] = value.bytes();
        metadata[offset + 2] = value.hash().high();
        metadata[offset + 3] = value.hash().low();
    }

    void remove(KeyNamespace keyNamespace, Bytes key) {
        int slot = keyNamespace == KeyNamespace.DATA ? find(key) : -1;
        if (slot >= 0) {
            keys[slot] = null;
        }
    }

    void clear() {
        keys = new Bytes[SLOTS_MIN];
        keyHashes = new int[SLOTS_MIN];
        metadata = new long[SLOTS_MIN * LONGS_PER_SLOT];
        evictions = 0;
    }

    private int find(Bytes key) {
        int first = firstSlot(key);
        for (int slot = first; slot < first + WAYS; slot++) {
            if (keyHashes[slot] == key.hashCode() && key.equals(keys[slot])) {
                return slot;
            }
        }
        return -1;
    }

    private int firstSlot(Bytes key) {
        int mixed = key.hashCode() * 0x9E3779B9;
        return (mixed ^ mixed >>> 15) & keys.length - WAYS;
    }

    /** Inserts the key at the front of its set and returns the slot. */
    private int allocateSlot(Bytes key) {
        int first = firstSlot(key);
        int free = first;
        while (free < first + WAYS && keys[free] != null) {
            free++;
        }
        if (free == first + WAYS) {
            if (++evictions > keys.length / 8 && keys.length < slotsMax) {
                grow();
                return allocateSlot(key);
            }
            free--;
        }
        System.arraycopy(keys, first, keys, first + 1, free - first);
        System.arraycopy(keyHashes, first, keyHashes, first + 1, free - first);
        System.arraycopy(
                metadata,
                first * LONGS_PER_SLOT,
                metadata,
                (first + 1) * LONGS_PER_SLOT,
                (free - first) * LONGS_PER_SLOT);
        keys[first] = key;
        keyHashes[first] = key.hashCode();
        return first;
    }

    /** Doubles the table. Each set splits in two, so rehashing evicts nothing. */
    private void grow() {
        Bytes[] oldKeys = keys;
        long[] oldMetadata = metadata;
        keys = new Bytes[oldKeys.length * 2];
        keyHashes = new int[keys.length];
        metadata = new long[oldMetadata.length * 2];
        evictions = 0;
        for (int i = oldKeys.length - 1; i >= 0; i--) {
            if (oldKeys[i] != null) {
                int slot = allocateSlot(oldKeys[i]);
                System.arraycopy(oldMetadata, i * LONGS_PER_SLOT, metadata, slot * LONGS_PER_SLOT, LONGS_PER_SLOT);
            }
        }
    }
}
