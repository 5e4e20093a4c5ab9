package io.raftkv.offline;

/**
 * The number and size of the differences of one kind.
 *
 * @param bytes the total size of the keys and values, taken from B if present and otherwise from A
 */
record DiffTotals(long keys, long bytes) {
    static final DiffTotals NONE = new DiffTotals(0, 0);

    DiffTotals plus(long more) {
        return new DiffTotals(keys + 1, bytes + more);
    }
}
