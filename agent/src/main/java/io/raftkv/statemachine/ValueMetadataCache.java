package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.StateHash;

/**
 * What a write has to know about the value that it replaces, for keys of the data space that were written lately.
 * Finding that value in the store costs more than all the rest of the write. For one thread.
 *
 * <p>Each key has four places in a table, and a new key takes that of the oldest one there. Rewriting a key makes no
 * garbage: objects that live this long would be copied by the collector again and again.
 */
final class ValueMetadataCache {
    /** Longer keys are not kept, so that the number of keys limits the memory. */
    static final int KEY_BYTES_MAX = 64;
    /** A place and its key take up to 140 bytes: at most a fifteenth of the heap. */
    private static final long HEAP_BYTES_PER_PLACE = 2048;

    private static final int PLACES_MIN = 1 << 10;
    private static final int PLACES_MAX = 1 << 20;
    /** Places side by side in which a key may stand. */
    private static final int CHOICES = 4;
    /** Per place: revision, bytes, and both halves of the hash. */
    private static final int LONGS = 4;

    private final int placesMax;
    private Bytes[] keys = new Bytes[PLACES_MIN];
    private long[] figures = new long[PLACES_MIN * LONGS];
    private int displaced;

    ValueMetadataCache(long heapBytes) {
        placesMax =
                (int) Math.max(PLACES_MIN, Long.highestOneBit(Math.min(PLACES_MAX, heapBytes / HEAP_BYTES_PER_PLACE)));
    }

    /** @return {@code null} if nothing is known here; the store may have a value */
    ValueMetadata of(KeyNamespace space, Bytes key) {
        int place = space == KeyNamespace.DATA ? find(key) : -1;
        if (place < 0) {
            return null;
        }
        int at = place * LONGS;
        return new ValueMetadata(figures[at], figures[at + 1], new StateHash(figures[at + 2], figures[at + 3]), null);
    }

    void put(KeyNamespace space, Bytes key, ValueMetadata value) {
        if (space != KeyNamespace.DATA || key.length() > KEY_BYTES_MAX) {
            return;
        }
        if (value.end() != null) {
            remove(space, key);
            return;
        }
        int place = find(key);
        if (place < 0) {
            place = makeRoom(key);
        }
        int at = place * LONGS;
        figures[at] = value.revision();
        figures[at + 1] = value.bytes();
        figures[at + 2] = value.hash().high();
        figures[at + 3] = value.hash().low();
    }

    void remove(KeyNamespace space, Bytes key) {
        int place = space == KeyNamespace.DATA ? find(key) : -1;
        if (place >= 0) {
            keys[place] = null;
        }
    }

    void clear() {
        keys = new Bytes[PLACES_MIN];
        figures = new long[PLACES_MIN * LONGS];
        displaced = 0;
    }

    private int find(Bytes key) {
        int first = firstPlace(key);
        for (int place = first; place < first + CHOICES; place++) {
            if (key.equals(keys[place])) {
                return place;
            }
        }
        return -1;
    }

    private int firstPlace(Bytes key) {
        int mixed = key.hashCode() * 0x9E3779B9;
        return (mixed ^ mixed >>> 15) & keys.length - CHOICES;
    }

    /** The newest key stands first. */
    private int makeRoom(Bytes key) {
        int first = firstPlace(key);
        int free = first;
        while (free < first + CHOICES && keys[free] != null) {
            free++;
        }
        if (free == first + CHOICES) {
            if (++displaced > keys.length / 8 && keys.length < placesMax) {
                grow();
                return makeRoom(key);
            }
            free--;
        }
        System.arraycopy(keys, first, keys, first + 1, free - first);
        System.arraycopy(figures, first * LONGS, figures, (first + 1) * LONGS, (free - first) * LONGS);
        keys[first] = key;
        return first;
    }

    /** Keys that shared their places now have as many or twice as many, so nothing is displaced here. */
    private void grow() {
        Bytes[] oldKeys = keys;
        long[] oldFigures = figures;
        keys = new Bytes[oldKeys.length * 2];
        figures = new long[oldFigures.length * 2];
        displaced = 0;
        for (int i = oldKeys.length - 1; i >= 0; i--) {
            if (oldKeys[i] != null) {
                int place = makeRoom(oldKeys[i]);
                System.arraycopy(oldFigures, i * LONGS, figures, place * LONGS, LONGS);
            }
        }
    }
}
