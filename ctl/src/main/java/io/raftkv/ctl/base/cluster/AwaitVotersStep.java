package io.raftkv.ctl.base.cluster;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.WaitStep;
import io.raftkv.ctl.base.output.CtlException;
import java.util.List;
import java.util.Optional;

/** A node that has just joined has no vote yet: a cluster is as strong as it shall be once all of them have. */
public record AwaitVotersStep(String name, Cluster cluster, List<String> ids) implements WaitStep {
    @Override
    public boolean isProven() {
        return missing().isEmpty();
    }

    private Optional<UnmetCondition> missing() {
        ClusterStatus status = cluster.status();
        long able = status.hasLeader()
                ? ids.stream()
                        .flatMap(id -> status.node(id).stream())
                        .filter(NodeStatus::isAble)
                        .count()
                : 0;
        long behind = status.nodes().stream()
                .mapToLong(node -> node.lag() == null ? 0 : node.lag())
                .max()
                .orElse(0);
        return able == ids.size()
                ? Optional.empty()
                : Optional.of(new UnmetCondition(
                        "voters " + able + " of " + ids.size(), status.hasLeader() ? -behind : Long.MIN_VALUE));
    }

    /** A node that gets closer will arrive: after hours of copying, what was written meanwhile takes time, too. */
    @Override
    public void act(ProgressListener listener) {
        Timeouts patience = cluster.patience();
        patience.until(
                patience.progress(),
                this::missing,
                listener::note,
                words -> new CtlException(
                        ExitCode.TIMEOUT,
                        "some nodes are not voters yet or have not caught up: " + words,
                        "the nodes continue to catch up in the background; to wait for them:"
                                + " raftkvctl wait --for=caught-up"));
    }
}
