package io.raftkv.ctl.feature.restore.quorum;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.cluster.IrreversibleStep;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.NodeProgress;
import io.raftkv.ctl.base.cluster.SetAsideStep;
import io.raftkv.ctl.base.cluster.Timeouts;
import io.raftkv.ctl.base.host.StartGuard;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.feature.restore.epoch.NewEpochStarter;
import io.raftkv.ctl.feature.restore.epoch.NodeGroup;
import io.raftkv.ctl.feature.restore.epoch.OfflineRecoveryRunner;
import io.raftkv.ctl.feature.restore.epoch.Precondition;
import io.raftkv.ctl.feature.restore.epoch.RestoreDestination;
import io.raftkv.ctl.feature.restore.epoch.StartInNewEpochStep;
import io.raftkv.ctl.feature.restore.epoch.StopAllNodesStep;
import io.raftkv.ctl.feature.restore.run.RestoreSteps;
import io.raftkv.datadir.DataLocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * Builds the steps of a quorum recovery from its parameters alone.
 *
 * <p>The other survivors keep their data until the selected member is serving, so that another can be selected if it
 * fails to start.
 */
final class RecoverySteps {
    /** The number of the step that starts the selected member. Rollback is impossible once this step has begun. */
    public static final int START_SURVIVOR_STEP = 3;

    private RecoverySteps() {}

    /**
     * Builds the steps.
     *
     * @param operation the operation ID
     * @param nodes the nodes, in the order of the parameters
     * @param chosen the member that the cluster is recovered from
     * @param beforeStart the last check before the recovery becomes irreversible
     * @param beforeEachStart receives the index of each survivor that is about to be started
     */
    static List<Step> of(
            RecoveryParameters parameters,
            String operation,
            NodeGroup nodes,
            OfflineRecoveryRunner chosen,
            Precondition beforeStart,
            IntConsumer beforeEachStart) {
        ManagedNode first = nodes.bootstrapNode();
        List<String> previouslyRunning = parameters.places().stream()
                .filter(RestoreDestination::ran)
                .map(RestoreDestination::node)
                .toList();
        OpenEpochStep open = new OpenEpochStep(
                first.id() + ": open a new epoch on its data, with it as the only voter",
                parameters.clusterId(),
                parameters.epoch(),
                parameters.abandonedEpoch(),
                first,
                chosen,
                nodes.cluster().timeouts());
        List<DataLocation> places = parameters.places().stream()
                .map(restoreDestination -> restoreDestination.forOperation(operation))
                .toList();
        NewEpochStarter epoch = new NewEpochStarter(nodes, places, StartGuard.Purpose.RECOVERY, beforeEachStart);
        List<Step> steps = new ArrayList<>();
        steps.add(new StopAllNodesStep(
                "stop " + String.join(", ", parameters.nodes()),
                nodes,
                previouslyRunning,
                true,
                open::isComplete,
                () -> {},
                epoch.guard(),
                () -> {}));
        steps.add(open.describedAs(first.id() + ": create a new epoch with this node as the only voter"));
        steps.add(startStep(
                        "start " + first.id() + ": it serves alone; from here on there is no way back",
                        epoch,
                        NewEpochStarter.BOOTSTRAP_INDEX,
                        beforeStart)
                .describedAs("start " + first.id() + " as a single-node cluster; this step cannot be rolled back"));
        for (int i = 1; i < places.size(); i++) {
            ManagedNode joiner = nodes.all().get(i);
            steps.add(new IrreversibleStep(
                    new SetAsideStep(
                                    joiner.id() + ": set its data aside", nodes.cluster(), joiner, places.get(i), false)
                            .guardedFor(epoch.purpose())
                            .describedAs(joiner.id()
                                    + (parameters.places().get(i).isInEpoch(0)
                                            ? ": set aside any files that remain of its data"
                                            : ": set its data aside")),
                    "its old data is in "
                            + places.get(i).aside().map(Object::toString).orElse("no known directory")));
            steps.add(
                    startStep("start " + joiner.id() + ": it joins as new and receives the data", epoch, i, () -> {}));
        }
        if (places.size() > 1) {
            steps.add(RestoreSteps.awaitVotersStep(nodes.cluster(), parameters.nodes()));
        }
        return steps;
    }

    private static Step startStep(String name, NewEpochStarter epoch, int node, Precondition requirement) {
        return new IrreversibleStep(
                new StartInNewEpochStep(name, epoch, node, true, requirement),
                epoch.nodes().all().get(node).id() + " is in the new epoch, and may hold data written since");
    }

    /**
     * Makes the selected member the only voter of a new epoch by running the agent binary on its files.
     *
     * @param epochBefore the member's previous epoch; a higher epoch shows that the step is complete
     */
    record OpenEpochStep(
            String name,
            String clusterId,
            long epochBefore,
            Long abandonedEpoch,
            ManagedNode node,
            OfflineRecoveryRunner member,
            Timeouts timeouts)
            implements Step {
        /**
         * Reads the epoch from the files if the node is stopped, and otherwise from its agent, which may still be
         * starting.
         */
        @Override
        public boolean isComplete() {
            long epoch = timeouts.poll(
                    timeouts.start(),
                    () -> node.service().status().isDown()
                            ? Optional.of(member.epoch())
                            : node.progress().flatMap(NodeProgress::epoch),
                    () -> CtlException.timeout(
                            node.id()
                                    + " is running, but its agent does not respond: the state of this"
                                    + " step is unknown",
                            command("raftkvctl node logs %s", node.id())));
            return epoch > epochBefore;
        }

        @Override
        public void execute(ProgressListener listener) {
            member.recover(clusterId, abandonedEpoch);
        }

        /**
         * Reverts the epoch. This is possible only before the member has started, while the new epoch is unknown to
         * other nodes and has no writes.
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
