package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.StateHash;
import io.raftkv.command.StateHeader;

/**
 * The totals in a {@link StateHeader}, recomputed by a full scan. Offline checks and drills use them to verify a state.
 *
 * @param keyCount the number of live keys in the data space
 * @param dataBytes the total size of the data space's keys and values
 * @param hash the hash of both spaces
 */
public record StateTotals(long keyCount, long dataBytes, StateHash hash) {
    public static final StateTotals EMPTY = new StateTotals(0, 0, StateHash.EMPTY);

    /** Ranges follow file boundaries and are uneven, so many small ranges are needed to keep all CPUs busy. */
    private static final int RANGES_PER_CPU = 8;

    /**
     * Computes the totals for all keys, using all CPUs.
     *
     * @param reader a view, or a key space without concurrent writes
     */
    public static StateTotals of(KeySpaceReader reader) {
        int parts = RANGES_PER_CPU * Runtime.getRuntime().availableProcessors();
        return reader.splitRanges(parts).parallelStream()
                .map(part -> of(reader, part))
                .reduce(EMPTY, StateTotals::plus);
    }

    /** Computes the totals for a key range in both spaces. The totals of disjoint ranges can be added. */
    public static StateTotals of(KeySpaceReader reader, KeyRange range) {
        Accumulator accumulator = new Accumulator();
        for (KeyNamespace keyNamespace : KeyNamespace.values()) {
            reader.scan(keyNamespace, range, false, (key, value) -> accumulator.add(keyNamespace, key, value));
        }
        return new StateTotals(accumulator.keys, accumulator.bytes, accumulator.hash);
    }

    public StateTotals plus(StateTotals other) {
        return new StateTotals(keyCount + other.keyCount, dataBytes + other.dataBytes, hash.plus(other.hash));
    }

    /** Returns whether the header has these totals. */
    public boolean matches(StateHeader header) {
        return keyCount == header.keyCount() && dataBytes == header.dataBytes() && hash.equals(header.hash());
    }

    private static final class Accumulator {
        private final StateHasher hasher = new StateHasher();
        private long keys;
        private long bytes;
        private StateHash hash = StateHash.EMPTY;

        boolean add(KeyNamespace keyNamespace, Bytes key, StoredValue value) {
            hash = hash.plus(hasher.of(keyNamespace, key, value));
            if (keyNamespace == KeyNamespace.DATA) {
                keys++;
                bytes += key.length() + value.value().length();
            }
            return true;
        }
    }
}
