package io.raftkv.node.member;

import io.raftkv.api.cluster.PeerStorageStatus;
import io.raftkv.command.Bytes;
import io.raftkv.command.Condition;
import io.raftkv.node.cluster.MembershipWriter;
import io.raftkv.node.revision.HistoryLoss;
import io.raftkv.node.revision.RevisionPruner;
import io.raftkv.statemachine.HistoryLossCause;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A leader's task that writes what compacting members need: it prunes the revision history, and appends empty entries
 * because each new snapshot needs a new index.
 */
public record CompactionSupportTask(
        String nodeId,
        Supplier<PeerStorageStatus> localStorage,
        ClusterView view,
        MembershipWriter changes,
        RevisionPruner revisions)
        implements Runnable {
    /** Holds for a key that is never written. The entry changes nothing. */
    private static final Condition ALWAYS = new Condition.RevisionIs(Bytes.utf8("no-op"), 0);

    @Override
    public void run() {
        if (!changes.isLeader()) {
            return;
        }
        Map<String, PeerStorageStatus> compacting = new HashMap<>(view.peerStorage());
        compacting.put(nodeId, localStorage.get());
        compacting.values().removeIf(storage -> !storage.compacting());
        compacting.forEach(this::purgeFor);
        if (!compacting.isEmpty()) {
            changes.write(List.of(ALWAYS));
        }
    }

    private void purgeFor(String member, PeerStorageStatus storage) {
        if (storage.purgeRevision() != null) {
            HistoryLossCause cause = storage.hasSpace() && !storage.reclaiming()
                    ? HistoryLossCause.COMPACTION
                    : HistoryLossCause.LOW_DISK;
            revisions.purgeUpTo(storage.purgeRevision(), new HistoryLoss(cause, Optional.of(member)));
        }
    }
}
