package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.StateHash;
import io.raftkv.command.StateHeader;

/**
 * What a {@link StateHeader} claims about the keys, counted anew by reading all of them: the proof that offline checks
 * and drills rest on. Costs a full scan.
 *
 * @param keyCount live keys of the data space
 * @param dataBytes key and value bytes of the data space
 * @param hash of both spaces
 */
public record StateTotals(long keyCount, long dataBytes, StateHash hash) {
    public static final StateTotals EMPTY = new StateTotals(0, 0, StateHash.EMPTY);

    /** Parts end where files end, so they are uneven: many small ones keep all processors busy to the end. */
    private static final int RANGES_PER_CPU = 8;

    /**
     * Of all keys, on all processors.
     *
     * @param reader one instant: a view, or a key space that nobody writes to
     */
    public static StateTotals of(KeySpaceReader reader) {
        int parts = RANGES_PER_CPU * Runtime.getRuntime().availableProcessors();
        return reader.splitRanges(parts).parallelStream()
                .map(part -> of(reader, part))
                .reduce(EMPTY, StateTotals::plus);
    }

    /** Of a part of the keys, in both spaces; those of parts that cover everything add up to the whole. */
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

    /** Whether the header matches the keys. */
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
