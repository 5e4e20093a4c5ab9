package io.raftkv.node.bootstrap;

import io.raftkv.disk.Disk;
import io.raftkv.raft.TermAndVote;
import io.raftkv.raft.jraft.JraftFiles;
import java.io.IOException;
import java.time.Instant;

/**
 * Opens a new epoch with the data of a member, and with that member as its only voter: for a lone voter that moved,
 * or for the node from which a forced recovery continues.
 */
record EpochTransition(StoredIdentity next, long term) {

    /** @param now an epoch is the second in which it was opened, see {@link Epochs} */
    static EpochTransition of(
            DataDirectoryScan inspection, String nodeId, String address, boolean raftEnabled, Instant now) {
        StoredIdentity previous = inspection.identity().orElseThrow();
        long epoch = Epochs.next(Math.max(previous.epoch(), inspection.highestEpoch()), now);
        StoredIdentity next =
                previous.withNewEpoch(nodeId, address, raftEnabled, new BootstrapRecord(epoch, inspection.lastIndex()));
        // The vote in the old group means nothing to the new one. The term is above every term in which this node
        // voted: if the power fails before the identity is written, the old group must not get a second vote in the
        // same term.
        return new EpochTransition(next, inspection.highestTerm() + 1);
    }

    /** Durable when this returns. The identity is written last, because it is what makes the change effective. */
    void write(Disk disk, DataDirectory directory) throws IOException {
        new JraftFiles(disk, directory.raft()).writeTermAndVote(TermAndVote.withoutVote(term));
        new IdentityFile(disk, directory.raft()).write(next);
    }
}
