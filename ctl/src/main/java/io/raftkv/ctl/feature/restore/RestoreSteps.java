package io.raftkv.ctl.feature.restore;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.cluster.AwaitVotersStep;
import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.NodeSteps;
import io.raftkv.ctl.base.cluster.SetAsideStep;
import io.raftkv.ctl.base.host.NodeFiles;
import io.raftkv.ctl.base.host.OfflineAgentRunner;
import io.raftkv.ctl.base.host.PrestartedCommand;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.datadir.DataLocation;
import io.raftkv.datadir.DataMove;
import io.raftkv.datadir.MovableDataDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The steps of a restore, made from its parameters alone.
 *
 * <p>Of a cluster: unpack beside the founder's data while everything still serves, stop, swap, start the founder, which
 * founds a new epoch from the archive, then the others with empty directories; seeding all of them would make as many
 * clusters.
 *
 * @param prover the agent's program, where there is one, for the {@link RestoredStateVerifier}
 */
record RestoreSteps(
        RestoreParameters parameters, String operation, Unpacker unpacker, Optional<OfflineAgentRunner> prover) {
    /** Number of the step that stops a cluster. */
    public static final int STOP = 2;

    /** Of one data directory on this machine, whose agent an operator has stopped and will start. */
    public List<Step> ofDirectory() {
        MovableDataDirectory data = NodeFiles.LOCAL.data(place(0));
        Precondition unused = () -> data.move(DataMove.REQUIRE_UNUSED);
        String swap = place(0).aside()
                .map(aside -> "set " + place(0).data() + " aside as "
                        + place(0).data().getParent().relativize(aside)
                        + ", put the archive's snapshot and log in its place")
                .orElse("put the archive's snapshot and log into " + place(0).data());
        return List.of(
                new UnpackStep("unpack the archive beside " + place(0).data(), this, data, unused),
                new SwapDataStep(swap, data, unused, () -> {}));
    }

    /** @param beforeStop is given the directory that was unpacked, while the cluster still runs */
    public List<Step> ofCluster(NodeGroup nodes, Consumer<Path> beforeStop) {
        Cluster cluster = nodes.cluster();
        List<RestoreDestination> places = parameters.places();
        List<String> all = parameters.nodes();
        String bootstrapNode = all.get(0);
        List<String> ran = places.stream()
                .filter(RestoreDestination::ran)
                .map(RestoreDestination::node)
                .toList();
        NewEpochStarter epoch = new NewEpochStarter(
                nodes,
                places.stream()
                        .map(restoreDestination -> restoreDestination.forOperation(operation))
                        .toList());
        MovableDataDirectory bootstrapData = epoch.data(NewEpochStarter.BOOTSTRAP_INDEX);
        List<Step> steps = new ArrayList<>();
        steps.add(new UnpackStep(
                bootstrapNode + ": unpack the archive beside its data",
                this,
                bootstrapData,
                () -> requireSpaceOnJoiners(nodes)));
        steps.add(new StopAllNodesStep(
                "stop " + String.join(", ", all),
                nodes,
                ran,
                false,
                () -> isSwapped(epoch),
                () -> beforeStop.accept(place(0).unpacked())));
        // Before the founder has anything to found with: the old ones would hear of it, and be fenced for good.
        for (int i = 1; i < places.size(); i++) {
            if (place(i).aside().isPresent()) {
                steps.add(new SetAsideStep(
                        all.get(i) + ": set its data aside",
                        cluster,
                        nodes.all().get(i),
                        place(i),
                        false));
            }
        }
        String aside = place(0).aside().isPresent() ? ": set its data aside, put the archive" : ": put the archive";
        steps.add(new SwapDataStep(
                bootstrapNode + aside + " in its place",
                bootstrapData,
                () -> {},
                () -> nodes.bootstrapNode().service().stop(cluster.timeouts().stop())));
        String startStepName = "start " + bootstrapNode + ": it founds a new epoch from the archive";
        steps.add(new StartInNewEpochStep(startStepName, epoch, NewEpochStarter.BOOTSTRAP_INDEX));
        for (int i = 1; i < places.size(); i++) {
            steps.add(new StartInNewEpochStep("start " + all.get(i) + ": it joins and receives the data", epoch, i));
        }
        if (places.size() > 1) {
            steps.add(awaitVotersStep(cluster, all));
        }
        return steps;
    }

    /** A restore or a recovery is over when the cluster is as strong as before. */
    static Step awaitVotersStep(Cluster cluster, List<String> ids) {
        return new AwaitVotersStep(
                "wait until all " + ids.size() + " nodes have a vote and have caught up", cluster, ids);
    }

    /** Each of them receives all data; one that could not would be noticed when the cluster is down already. */
    private void requireSpaceOnJoiners(NodeGroup nodes) throws IOException {
        for (int i = 1; i < parameters.places().size(); i++) {
            ManagedNode joiner = nodes.all().get(i);
            RestoreSpaceCheck.require(
                    joiner.id(), joiner.files().view(), place(i).workDirectory(), parameters.contentBytes());
        }
    }

    private boolean isSwapped(NewEpochStarter epoch) throws IOException {
        for (int i = 1; i < parameters.places().size(); i++) {
            if (!epoch.data(i).isSetAside()) {
                return false;
            }
        }
        return epoch.data(NewEpochStarter.BOOTSTRAP_INDEX).isInstalled();
    }

    /** Of the archives that this restore began with; every byte is verified. */
    private void unpack(Path directory, ProgressListener listener) throws IOException {
        if (prover.isEmpty()) {
            unpacker.unpack(parameters, directory, listener);
            return;
        }
        try (RestoredStateVerifier verifier = new RestoredStateVerifier(prover.get(), parameters.point(), directory)) {
            unpacker.unpack(parameters, directory, listener);
            listener.note("hashing every key");
            verifier.verify();
        }
    }

    private DataLocation place(int index) {
        return parameters.places().get(index).forOperation(operation);
    }

    /** Fails where something does not hold that must, before it is worth beginning. */
    interface Precondition {
        void check() throws IOException;
    }

    record UnpackStep(String name, RestoreSteps restore, MovableDataDirectory data, Precondition requirement)
            implements Step {
        @Override
        public boolean isComplete() throws IOException {
            return data.isUnpacked();
        }

        @Override
        public void requireReady() throws IOException {
            requirement.check();
        }

        @Override
        public void execute(ProgressListener listener) throws IOException {
            data.move(DataMove.BEGIN_UNPACKING);
            try {
                restore.unpack(data.location().unpacking(), listener);
                data.move(DataMove.END_UNPACKING);
            } catch (IOException | RuntimeException e) {
                data.move(DataMove.DISCARD);
                throw e;
            }
        }

        @Override
        public UndoResult undo(ProgressListener listener) throws IOException {
            data.move(DataMove.DISCARD);
            return UndoResult.UNDONE;
        }
    }

    /**
     * Two renames: sets the old data aside, and puts the new data in its place.
     *
     * @param stop ends the agent, whoever has started it since
     */
    record SwapDataStep(String name, MovableDataDirectory data, Precondition requirement, Runnable stop)
            implements Step {
        @Override
        public boolean isComplete() throws IOException {
            return data.isInstalled();
        }

        @Override
        public void requireReady() throws IOException {
            requirement.check();
        }

        @Override
        public void execute(ProgressListener listener) throws IOException {
            stop.run();
            data.move(DataMove.PUT_IN_PLACE);
        }

        @Override
        public UndoResult undo(ProgressListener listener) throws IOException {
            stop.run();
            return NodeSteps.undone(data.move(DataMove.TAKE_OUT));
        }
    }

    /**
     * Proves that the unpacked data is the state that was backed up: the agent's program rebuilds it and hashes every
     * key, while the old cluster still serves and before any client can write to the new one. Created before the
     * unpacking begins, so that the program has started by the time that ends.
     */
    static final class RestoredStateVerifier implements Closeable {
        private final RestorePointSummary point;
        private final PrestartedCommand hash;

        /** @param directory that {@code point} will have been unpacked into */
        RestoredStateVerifier(OfflineAgentRunner agent, RestorePointSummary point, Path directory) {
            this.point = point;
            this.hash = agent.prepare(List.of(
                    "hash",
                    "-o",
                    "json",
                    "--at-index",
                    Long.toString(point.index() - point.logEntries()),
                    "--work-dir",
                    directory.getParent().toString(),
                    "--",
                    directory.toString()));
        }

        /** @throws CtlException {@link ExitCode#DAMAGED} when it is another state */
        void verify() throws IOException {
            JsonNode result = Json.mapper().readTree(hash.execute());
            String stateHash = result.path("state_hash").asText();
            long keys = result.path("key_count").asLong(-1);
            if (!stateHash.equals(point.stateHash()) || keys != point.keyCount()) {
                throw new CtlException(
                        ExitCode.DAMAGED,
                        "the restored data does not match the archive's manifest: " + keys + " keys with hash "
                                + stateHash + " instead of " + point.keyCount() + " with " + point.stateHash(),
                        "restore another backup: raftkvctl backup list");
            }
        }

        @Override
        public void close() {
            hash.close();
        }
    }
}
