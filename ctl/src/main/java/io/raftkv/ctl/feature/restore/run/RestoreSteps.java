package io.raftkv.ctl.feature.restore.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.cluster.AwaitVotersStep;
import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.NodeStarter;
import io.raftkv.ctl.base.cluster.NodeSteps;
import io.raftkv.ctl.base.cluster.SetAsideStep;
import io.raftkv.ctl.base.host.NodeFileAccess;
import io.raftkv.ctl.base.host.OfflineAgentRunner;
import io.raftkv.ctl.base.host.PrestartedCommand;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.feature.restore.epoch.HostState;
import io.raftkv.ctl.feature.restore.epoch.NewEpochStarter;
import io.raftkv.ctl.feature.restore.epoch.NodeGroup;
import io.raftkv.ctl.feature.restore.epoch.Precondition;
import io.raftkv.ctl.feature.restore.epoch.ReplacedRevisions;
import io.raftkv.ctl.feature.restore.epoch.RestoreDestination;
import io.raftkv.ctl.feature.restore.epoch.StartInNewEpochStep;
import io.raftkv.ctl.feature.restore.epoch.StopAllNodesStep;
import io.raftkv.ctl.feature.restore.point.RestorePointSummary;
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
 * Builds the steps of a restore from its parameters alone.
 *
 * <p>A cluster restore unpacks next to the bootstrap node's data while the cluster still serves, stops all nodes and
 * swaps the directories. It then starts the bootstrap node in a new epoch, followed by the other nodes with empty
 * directories. Seeding every node would create a separate cluster on each.
 *
 * @param prover the agent binary for the {@link RestoredStateVerifier}, if available
 */
public record RestoreSteps(
        RestoreParameters parameters, String operation, Unpacker unpacker, Optional<OfflineAgentRunner> prover) {

    /** Returns the steps for one local data directory, whose agent the operator stops and starts. */
    public List<Step> ofDirectory(Precondition beforeSwap) {
        MovableDataDirectory data = NodeFileAccess.LOCAL.data(destination(0));
        Precondition unused = () -> data.move(DataMove.REQUIRE_UNUSED);
        String swap = destination(0)
                .aside()
                .map(aside -> "set " + destination(0).data() + " aside as "
                        + destination(0).data().getParent().relativize(aside)
                        + ", put the archive's snapshot and log in its place")
                .orElse("put the archive's snapshot and log into "
                        + destination(0).data());
        return List.of(
                new UnpackStep("unpack the archive beside " + destination(0).data(), this, data, unused)
                        .describedAs("unpack and verify the backup next to "
                                + destination(0).data()),
                new SwapDataStep(swap, data, unused, beforeSwap, Optional.empty())
                        .describedAs(destination(0)
                                        .aside()
                                        .map(aside -> "move the current data to " + aside + ", and ")
                                        .orElse("")
                                + "move the restored data into "
                                + destination(0).data()));
    }

    /**
     * Returns the steps for a whole cluster.
     *
     * @param unchanged checked before the nodes are stopped
     * @param beforeStop called with the unpacked directory while the cluster is still running
     * @param beforeSwap called once all nodes are stopped, before the restored data is moved into place
     * @param configure the step that enables bootstrapping, if one is needed
     */
    public List<Step> ofCluster(
            NewEpochStarter epoch,
            Precondition unchanged,
            Consumer<Path> beforeStop,
            Precondition beforeSwap,
            Optional<Step> configure) {
        NodeGroup nodes = epoch.nodes();
        Cluster cluster = nodes.cluster();
        List<RestoreDestination> places = parameters.places();
        List<String> all = parameters.nodes();
        String bootstrapNode = all.get(0);
        List<String> ran = places.stream()
                .filter(RestoreDestination::ran)
                .map(RestoreDestination::node)
                .toList();

        List<Step> steps = new ArrayList<>();
        steps.add(unpackStep(epoch, () -> requireNotReinstalled(nodes.bootstrapNode())));
        steps.add(new StopAllNodesStep(
                "stop " + String.join(", ", all),
                nodes,
                ran,
                false,
                () -> isSwapped(epoch),
                () -> beforeStop.accept(destination(0).unpacked()),
                epoch.guard(),
                unchanged));
        // Do this before the bootstrap node has its data: old nodes that learn of the new epoch are fenced permanently.
        for (int i = 1; i < places.size(); i++) {
            if (destination(i).aside().isPresent()) {
                steps.add(new SetAsideStep(
                                all.get(i) + ": set its data aside",
                                cluster,
                                nodes.all().get(i),
                                destination(i),
                                false)
                        .guardedFor(epoch.purpose()));
            }
        }
        configure.ifPresent(steps::add);
        String aside =
                destination(0).aside().isPresent() ? ": set its data aside, put the archive" : ": put the archive";
        steps.add(swapStep(bootstrapNode + aside + " in its place", epoch, beforeSwap)
                .describedAs(bootstrapNode + (destination(0).aside().isPresent() ? ": set its data aside, and " : ": ")
                        + "move the restored data into place"));
        String startStepName = "start " + bootstrapNode + ": it founds a new epoch from the archive";
        steps.add(new StartInNewEpochStep(startStepName, epoch, NewEpochStarter.BOOTSTRAP_INDEX));
        for (int i = 1; i < places.size(); i++) {
            steps.add(joinStep(epoch, i));
        }
        if (places.size() > 1) {
            steps.add(awaitVotersStep(cluster, all));
        }
        return steps;
    }

    public Step unpackStep(NewEpochStarter epoch, Precondition requirement) {
        return new UnpackStep(
                        parameters.nodes().get(0) + ": unpack the archive beside its data",
                        this,
                        epoch.data(NewEpochStarter.BOOTSTRAP_INDEX),
                        () -> {
                            requirement.check();
                            requireSpaceOnJoiners(epoch.nodes());
                        })
                .describedAs(parameters.nodes().get(0) + ": unpack and verify the backup next to its data directory");
    }

    public static Step swapStep(String name, NewEpochStarter epoch, Precondition beforeSwap) {
        return new SwapDataStep(
                name, epoch.data(NewEpochStarter.BOOTSTRAP_INDEX), () -> {}, beforeSwap, Optional.of(epoch));
    }

    public static StartInNewEpochStep joinStep(NewEpochStarter epoch, int node) {
        return new StartInNewEpochStep(
                "start " + epoch.node(node).id() + ": it joins and receives the data", epoch, node);
    }

    /** Returns the final step of a restore or recovery, which waits until all nodes are voters and have caught up. */
    public static Step awaitVotersStep(Cluster cluster, List<String> ids) {
        return new AwaitVotersStep(
                        "wait until all " + ids.size() + " nodes have a vote and have caught up", cluster, ids)
                .describedAs("wait until all " + ids.size() + " nodes have their roles and have caught up");
    }

    /**
     * Keeps a resumed restore from unpacking again on a reinstalled host, which would serve the data without access control.
     * A fresh installation is a valid target only for a sole node that had no data when the restore was planned.
     */
    private void requireNotReinstalled(ManagedNode bootstrapNode) {
        HostState planned = parameters.places().get(0).found();
        boolean wasInUse = parameters.places().size() > 1 || planned != null && planned.epoch() != 0;
        if (wasInUse) {
            NodeStarter.requireConfigured(bootstrapNode);
        }
    }

    /**
     * Checks that each joining node has space for all data. Otherwise, a shortage would appear only after the cluster
     * is stopped.
     */
    private void requireSpaceOnJoiners(NodeGroup nodes) throws IOException {
        for (int i = 1; i < parameters.places().size(); i++) {
            ManagedNode joiner = nodes.all().get(i);
            RestoreSpaceCheck.require(
                    joiner.id(), joiner.files().view(), destination(i).workDirectory(), parameters.contentBytes());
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

    /** Unpacks and fully verifies the archives that this restore started with. */
    private void unpack(Path directory, ProgressListener listener) throws IOException {
        if (prover.isEmpty()) {
            unpacker.unpack(parameters, directory, listener);
            return;
        }
        try (RestoredStateVerifier verifier =
                new RestoredStateVerifier(prover.get(), parameters.point(), directory, listener)) {
            unpacker.unpack(parameters, directory, listener);
            listener.note("hashing every key");
            verifier.verify();
        }
    }

    private DataLocation destination(int index) {
        return parameters.places().get(index).forOperation(operation);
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
     * Sets the old data aside and moves the new data into place, using two renames.
     *
     * @param epoch controls the bootstrap node's service; empty for a directory restore
     */
    record SwapDataStep(
            String name,
            MovableDataDirectory data,
            Precondition requirement,
            Precondition beforeSwap,
            Optional<NewEpochStarter> epoch)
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
            epoch.ifPresent(starter -> starter.guardAndStop(NewEpochStarter.BOOTSTRAP_INDEX));
            if (epoch.isEmpty()) {
                ReplacedRevisions.recordLocal(data.location());
            }
            beforeSwap.check();
            data.move(DataMove.PUT_IN_PLACE);
        }

        @Override
        public UndoResult undo(ProgressListener listener) throws IOException {
            epoch.ifPresent(starter -> starter.guardAndStop(NewEpochStarter.BOOTSTRAP_INDEX));
            Optional<Path> kept = data.move(DataMove.TAKE_OUT);
            if (epoch.isPresent()) {
                epoch.get().nodes().bootstrapNode().liftStartGuardIfDataIsBack();
            }
            return NodeSteps.undone(kept);
        }

        @Override
        public Optional<String> soleNode() {
            return epoch.map(starter -> starter.nodes().bootstrapNode().id());
        }
    }

    /**
     * Verifies that the unpacked data matches the backed-up state. The agent binary rebuilds the state and hashes every
     * key while the old cluster still serves, before any client can write to the new one. The verifier is created
     * before unpacking, so that the agent's startup overlaps with it.
     */
    static final class RestoredStateVerifier implements Closeable {
        private final RestorePointSummary point;
        private final PrestartedCommand hash;

        /**
         * Starts the hashing process.
         *
         * @param directory the directory that {@code point} will be unpacked into
         */
        RestoredStateVerifier(
                OfflineAgentRunner agent, RestorePointSummary point, Path directory, ProgressListener listener) {
            this.point = point;
            this.hash = agent.prepare(
                    List.of(
                            "hash",
                            "-o",
                            "json",
                            "--at-index",
                            Long.toString(point.index() - point.logEntries()),
                            "--work-dir",
                            directory.getParent().toString(),
                            "--",
                            directory.toString()),
                    reached -> listener.note("replaying log entry " + reached + " of " + point.index()));
        }

        /**
         * Compares the state hash and key count.
         *
         * @throws CtlException {@link ExitCode#DAMAGED} if they differ
         */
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
