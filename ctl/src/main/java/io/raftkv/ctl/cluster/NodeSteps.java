package io.raftkv.ctl.cluster;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.cluster.Patience.Missing;
import io.raftkv.ctl.journal.Step;
import io.raftkv.ctl.journal.Step.ProgressListener;
import io.raftkv.ctl.journal.Step.UndoResult;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.move.DataPlace;
import io.raftkv.move.MovedData;
import io.raftkv.move.MovedData.Move;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Steps that many procedures have. */
public final class NodeSteps {
    private NodeSteps() {}

    /** @param kept where data is that an agent wrote, and that was in the way of an undo */
    public static UndoResult undone(Optional<Path> kept) {
        return kept.map(path -> UndoResult.undone("data written since this step is kept in " + path))
                .orElse(UndoResult.UNDONE);
    }

    /**
     * Sets the data of a node aside. Its machine, or somebody, may have started the service again since it was stopped.
     *
     * @param restarts whether the service is started again when this is taken back
     */
    public record SetAsideStep(String name, Cluster cluster, Node node, DataPlace place, boolean restarts)
            implements Step {
        private MovedData data() {
            return node.data(place);
        }

        @Override
        public boolean isProven() throws IOException {
            return data().isSetAside();
        }

        @Override
        public void act(ProgressListener listener) throws IOException {
            node.service().stop(cluster.patience().stop());
            data().move(Move.SET_ASIDE);
        }

        @Override
        public UndoResult undo(ProgressListener listener) throws IOException {
            node.service().stop(cluster.patience().stop());
            Optional<Path> kept = data().move(Move.KEEP);
            data().move(Move.PUT_BACK);
            if (restarts) {
                node.service().start(cluster.patience().start());
            }
            return undone(kept);
        }
    }

    /** A step with no way back. */
    public record FinalStep(Step step, String reason) implements Step {
        @Override
        public String name() {
            return step.name();
        }

        @Override
        public boolean isProven() throws IOException {
            return step.isProven();
        }

        @Override
        public void requireReady() throws IOException {
            step.requireReady();
        }

        @Override
        public void act(ProgressListener listener) throws IOException {
            step.act(listener);
        }

        @Override
        public UndoResult undo(ProgressListener listener) {
            return UndoResult.impossible(reason);
        }
    }

    /** A node that has just joined has no vote yet: a cluster is as strong as it shall be once all of them have. */
    public record VotesStep(String name, Cluster cluster, List<String> ids) implements Step.Wait {
        @Override
        public boolean isProven() {
            return missing().isEmpty();
        }

        private Optional<Missing> missing() {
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
                    : Optional.of(new Missing(
                            "voters " + able + " of " + ids.size(), status.hasLeader() ? -behind : Long.MIN_VALUE));
        }

        /** A node that gets closer will arrive: after hours of copying, what was written meanwhile takes time, too. */
        @Override
        public void act(ProgressListener listener) {
            Patience patience = cluster.patience();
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
}
