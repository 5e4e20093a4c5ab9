package io.raftkv.node.bootstrap;

import io.raftkv.disk.Disk;
import io.raftkv.raft.TermAndVote;
import io.raftkv.raft.jraft.JraftFileStore;
import java.io.IOException;
import java.time.Instant;

/**
 * Opens a new epoch from a member's data, with that member as the only voter. Used when a sole voter has moved, and for
 * quorum recovery.
 */
record EpochTransition(StoredIdentity next, long term) {

    /**
     * @param aboveEpoch an epoch that this node may not have seen and that the new epoch must exceed, or 0
     * @param now the time from which the epoch is derived; see {@link EpochGenerator}
     */
    static EpochTransition of(
            DataDirectoryScan inspection,
            String nodeId,
            String address,
            boolean raftEnabled,
            long aboveEpoch,
            Instant now) {
        StoredIdentity previous = inspection.identity().orElseThrow();
        long epoch = EpochGenerator.next(Math.max(aboveEpoch, inspection.highestEpoch()), now);
        StoredIdentity next =
                previous.withNewEpoch(nodeId, address, raftEnabled, new BootstrapRecord(epoch, inspection.lastIndex()));
        // The old group's vote is irrelevant to the new group. Use a term above any in which this node voted, so that a
        // power failure before the identity is written cannot make it vote twice in one term of the old group.
        return new EpochTransition(next, inspection.highestTerm() + 1);
    }

    /** Writes the change durably. The identity is written last, because it is the commit point. */
    void write(Disk disk, DataDirectoryLayout directory) throws IOException {
        new JraftFileStore(disk, directory.raft()).writeTermAndVote(TermAndVote.withoutVote(term));
        new IdentityFile(disk, directory.raft()).write(next);
    }
}
