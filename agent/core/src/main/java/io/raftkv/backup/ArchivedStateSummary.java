package io.raftkv.backup;

import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.util.Check;

/**
 * A summary of the state after one log entry, used to verify a restore.
 *
 * @param index the entry's index
 * @param keyCount the number of live keys in the data keyspace
 * @param stateHash 32 hexadecimal digits; see {@code agent/docs/formats/state.md}
 */
public record ArchivedStateSummary(long index, long keyCount, String stateHash) {
    public ArchivedStateSummary {
        Check.argument(index >= 0 && keyCount >= 0, "negative index or count: %s, %s", index, keyCount);
        Check.argument(stateHash != null && stateHash.matches("[0-9a-f]{32}"), "not a state hash: %s", stateHash);
    }

    public static ArchivedStateSummary of(SnapshotManifest snapshot) {
        return new ArchivedStateSummary(snapshot.index(), snapshot.keyCount(), snapshot.stateHash());
    }
}
