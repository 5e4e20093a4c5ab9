package io.raftkv.ctl.feature.member;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.cluster.SetAsideStep;
import io.raftkv.ctl.base.host.StartGuard;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;

/**
 * Sets aside the data of a node that joins a running cluster. The node may still be a voter, and any client can write an
 * unsecured cluster's operation records, so both directions check the cluster and the host instead of trusting the plan.
 */
record CheckedSetAsideStep(SetAsideStep step) implements Step {

    @Override
    public String name() {
        return step.name();
    }

    @Override
    public boolean isComplete() throws IOException {
        return step.isComplete();
    }

    @Override
    public void requireReady() {
        MemberChangePlanner.requireQuorumToStop(step.cluster(), step.node());
        MemberChangeSteps.requireQuorum(step.cluster(), step.node().id()); // the removal follows
    }

    @Override
    public void execute(ProgressListener listener) throws IOException {
        step.execute(listener);
    }

    /** The start guard proves that this operation moved the data, because only root can set it, and it is set first. */
    @Override
    public UndoResult undo(ProgressListener listener) throws IOException {
        String operation = step.location().operation();
        if (step.isComplete()
                && step.node()
                        .service()
                        .startGuard()
                        .map(StartGuard::operation)
                        .filter(operation::equals)
                        .isEmpty()) {
            throw CtlException.refused(
                    step.node().id() + " has no start guard of operation " + operation + ", so "
                            + step.location().aside().orElseThrow() + " may be older data, and was not put back",
                    command("raftkvctl op abort --as-it-stands %s\nthen: raftkvctl doctor", operation));
        }
        MemberChangePlanner.requireQuorumToStop(step.cluster(), step.node());
        return step.undo(listener);
    }
}
