package io.raftkv.node.member;

import io.raftkv.api.cluster.PeerStorageStatus;
import io.raftkv.command.Bytes;
import io.raftkv.command.Condition;
import io.raftkv.node.cluster.MembershipWriter;
import io.raftkv.node.revision.RevisionPruner;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A leader's task that writes what compacting members need: it prunes the revision history, and appends empty entries
 * because each new snapshot needs a new index.
 */
public record CompactionSupportTask(
        Supplier<PeerStorageStatus> localStorage, ClusterView view, MembershipWriter changes, RevisionPruner revisions)
        implements Runnable {
    /** Holds for a key that is never written. The entry changes nothing, and every version can apply it. */
    private static final Condition ALWAYS = new Condition.RevisionIs(Bytes.utf8("no-op"), 0);

    @Override
    public void run() {
        if (!changes.isLeader()) {
            return;
        }
        List<PeerStorageStatus> compacting = Stream.concat(Stream.of(localStorage.get()), view.peerStorage())
                .filter(PeerStorageStatus::compacting)
                .toList();
        compacting.stream()
                .map(PeerStorageStatus::purgeRevision)
                .filter(Objects::nonNull)
                .forEach(revisions::purgeUpTo);
        if (!compacting.isEmpty()) {
            changes.write(List.of(ALWAYS));
        }
    }
}
