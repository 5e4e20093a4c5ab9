package io.raftkv.command;

/**
 * The state's metadata, which is committed atomically with the keys.
 *
 * @param applied the position of the last applied entry
 * @param revision the counter of applied mutations, from which each put takes its revision
 * @param stampMillis the last applied entry's timestamp, which never decreases
 * @param epoch the highest epoch opened, or 0 before the first
 * @param keyCount the exact number of live keys in the data space
 * @param dataBytes the total size of the data space's keys and values
 * @param hash the hash of both spaces
 */
public record StateHeader(
        LogPosition applied,
        long revision,
        long stampMillis,
        long epoch,
        long keyCount,
        long dataBytes,
        StateHash hash) {
    public static final StateHeader EMPTY = new StateHeader(LogPosition.START, 0, 0, 0, 0, 0, StateHash.EMPTY);

    /** Returns a copy with a later applied position. */
    public StateHeader withApplied(LogPosition position) {
        return new StateHeader(position, revision, stampMillis, epoch, keyCount, dataBytes, hash);
    }
}
