package io.raftkv.ctl.feature.restore;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.cluster.IrreversibleStep;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.NodeProgress;
import io.raftkv.ctl.base.cluster.SetAsideStep;
import io.raftkv.ctl.base.cluster.Timeouts;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.datadir.DataLocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The steps of a recovery, made from its parameters alone.
 *
 * <p>The others keep their data until the chosen member serves: should it not come up, the next one can be chosen.
 */
final class RecoverySteps {
    /** Number of the step that starts the chosen member: once it has begun, no rollback is possible. */
    public static final int START_SURVIVOR_STEP = 3;

    private RecoverySteps() {}

    /**
     * @param operation its id
     * @param nodes in the order of the parameters
     * @param chosen the member that the cluster continues from
     */
    static List<Step> of(RecoveryParameters parameters, String operation, NodeGroup nodes, StoppedMember chosen) {
        ManagedNode first = nodes.bootstrapNode();
        List<String> previouslyRunning = parameters.places().stream()
                .filter(RestoreDestination::ran)
                .map(RestoreDestination::node)
                .toList();
        OpenEpochStep open = new OpenEpochStep(
                first.id() + ": open a new epoch on its data, with it as the only voter",
                parameters.clusterId(),
                parameters.epoch(),
                first,
                chosen,
                nodes.cluster().timeouts());
        List<DataLocation> places = parameters.places().stream()
                .map(restoreDestination -> restoreDestination.forOperation(operation))
                .toList();
        NewEpochStarter epoch = new NewEpochStarter(nodes, places);
        List<Step> steps = new ArrayList<>();
        steps.add(new StopAllNodesStep(
                "stop " + String.join(", ", parameters.nodes()),
                nodes,
                previouslyRunning,
                true,
                open::isComplete,
                () -> {}));
        steps.add(open);
        steps.add(startStep(
                "start " + first.id() + ": it serves alone; from here on there is no way back",
                epoch,
                NewEpochStarter.BOOTSTRAP_INDEX));
        for (int i = 1; i < places.size(); i++) {
            ManagedNode joiner = nodes.all().get(i);
            steps.add(new IrreversibleStep(
                    new SetAsideStep(
                            joiner.id() + ": set its data aside", nodes.cluster(), joiner, places.get(i), false),
                    "its old data is in "
                            + places.get(i).aside().map(Object::toString).orElse("no known directory")));
            steps.add(startStep("start " + joiner.id() + ": it joins as new and receives the data", epoch, i));
        }
        if (places.size() > 1) {
            steps.add(RestoreSteps.awaitVotersStep(nodes.cluster(), parameters.nodes()));
        }
        return steps;
    }

    private static Step startStep(String name, NewEpochStarter epoch, int node) {
        return new IrreversibleStep(
                new StartInNewEpochStep(name, epoch, node),
                epoch.nodes().all().get(node).id() + " is in the new epoch, and may hold data written since");
    }

    /**
     * Makes the chosen member the only voter of a new epoch, by running the agent's program on its files.
     *
     * @param epochBefore of the member; a higher one is the proof
     */
    record OpenEpochStep(
            String name, String clusterId, long epochBefore, ManagedNode node, StoppedMember member, Timeouts patience)
            implements Step {
        /** From the files of a stopped node, else from its agent, which may just be starting. */
        @Override
        public boolean isComplete() {
            long epoch = patience.poll(
                    patience.start(),
                    () -> node.service().status().isDown()
                            ? Optional.of(member.epoch())
                            : node.progress().flatMap(NodeProgress::epoch),
                    () -> new CtlException(
                            ExitCode.TIMEOUT,
                            node.id()
                                    + " is running, but its agent does not respond: the state of this"
                                    + " step is unknown",
                            "raftkvctl node logs " + node.id()));
            return epoch > epochBefore;
        }

        @Override
        public void execute(ProgressListener listener) {
            member.recover(clusterId);
        }

        /**
         * Possible only before the member was started: then nobody knows of the new epoch, and nothing was written in
         * it.
         */
        @Override
        public UndoResult undo(ProgressListener listener) {
            if (member.epoch() > epochBefore) {
                member.rollBack();
            }
            return UndoResult.UNDONE;
        }
    }
}
