package io.raftkv.ctl.base.cluster;

import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.WaitStep;
import io.raftkv.ctl.base.output.CtlException;
import java.util.List;
import java.util.Optional;

/**
 * Waits until the given nodes have caught up, and are voters or spares. New nodes join as nonvoters, so the cluster lacks its full fault
 * tolerance until then.
 */
public record AwaitVotersStep(String name, Cluster cluster, List<String> ids) implements WaitStep {
    @Override
    public boolean isComplete() {
        return unmetCondition(cluster.status()).isEmpty();
    }

    private Optional<UnmetCondition> unmetCondition(ClusterStatus status) {
        List<String> pending = ids.stream()
                .filter(id -> !status.hasLeader()
                        || status.node(id)
                                .filter(node ->
                                        node.isAble() || (status.isSpare(id) && node.replicates() && node.isCaughtUp()))
                                .isEmpty())
                .toList();
        long maxLag = status.nodes().stream()
                .mapToLong(node -> node.lag() == null ? 0 : node.lag())
                .max()
                .orElse(0);
        return pending.isEmpty()
                ? Optional.empty()
                : Optional.of(new UnmetCondition(
                        "voters " + (ids.size() - pending.size()) + " of " + ids.size() + ", waiting for "
                                + (status.hasLeader() ? String.join(", ", pending) : "a leader"),
                        status.hasLeader() ? -maxLag : Long.MIN_VALUE));
    }

    /**
     * Waits as long as the nodes make progress. After hours of copying, replaying the writes made in the meantime also
     * takes time.
     */
    @Override
    public void execute(ProgressListener listener) {
        Timeouts timeouts = cluster.timeouts();
        List<SnapshotTransferMeter> transfers = ids.stream()
                .map(id -> new SnapshotTransferMeter(cluster.node(id), timeouts))
                .toList();
        timeouts.awaitCondition(
                timeouts.progress(),
                () -> {
                    ClusterStatus status = cluster.status();
                    ids.forEach(id -> NodeSteps.requireRunning(cluster.node(id), status));
                    return unmetCondition(status)
                            .map(unmet -> unmet.plus(transfers.stream()
                                    .mapToLong(SnapshotTransferMeter::growthBytes)
                                    .sum()));
                },
                listener::note,
                description -> CtlException.timeout(
                        "some nodes are not voters yet or have not caught up: " + description,
                        "the nodes continue to catch up in the background; to wait for them:"
                                + " raftkvctl wait --for=caught-up"));
    }
}
