package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import java.util.List;

/** A setup command that changes no cluster, and therefore needs neither confirmation nor an audit entry. */
public abstract class LocalSetupCommand extends SetupCommand {

    @Override
    protected final boolean isMutating() {
        return false;
    }

    /** Returns a change of one step, which the action skips if it is already done. */
    protected static Change change(
            Invocation invocation, String title, String step, boolean done, Change.Action<CommandReport> action) {
        return Change.of(
                invocation, new Plan(title, List.of(step), List.of()).unless(done), Consent.NOT_NEEDED, action);
    }
}
