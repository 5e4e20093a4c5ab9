package io.raftkv.offline;

/**
 * Differences of one kind.
 *
 * @param bytes of these keys and their values, in B where they are there, else in A
 */
record DiffTotals(long keys, long bytes) {
    static final DiffTotals NONE = new DiffTotals(0, 0);

    DiffTotals plus(long more) {
        return new DiffTotals(keys + 1, bytes + more);
    }
}
