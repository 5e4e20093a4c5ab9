package io.raftkv.backup;

import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.util.Check;

/**
 * What is known about the state after one entry: enough to check it after a restore.
 *
 * @param index of the entry
 * @param keyCount live keys of the data space
 * @param stateHash 32 hexadecimal digits, see {@code agent/docs/formats/state.md}
 */
public record ArchivedState(long index, long keyCount, String stateHash) {
    public ArchivedState {
        Check.argument(index >= 0 && keyCount >= 0, "negative index or count: %s, %s", index, keyCount);
        Check.argument(stateHash != null && stateHash.matches("[0-9a-f]{32}"), "not a state hash: %s", stateHash);
    }

    public static ArchivedState of(SnapshotManifest snapshot) {
        return new ArchivedState(snapshot.index(), snapshot.keyCount(), snapshot.stateHash());
    }
}
