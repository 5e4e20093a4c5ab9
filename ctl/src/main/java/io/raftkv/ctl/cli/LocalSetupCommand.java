package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.journal.Plan;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Mixin;

/** A setup command that changes no cluster, and therefore needs neither confirmation nor an audit entry. */
public abstract class LocalSetupCommand extends SetupCommand {
    @Mixin
    private ChangeOptions change;

    @Override
    protected final boolean isMutating() {
        return false;
    }

    /** Returns false after a dry run, in which case the caller must stop. */
    protected final boolean proceed(Invocation invocation, String title, String step, boolean done) throws IOException {
        Plan plan = new Plan(title, List.of(step), List.of()).unless(done);
        return new ConfirmationPrompt(invocation, change).proceedUnlessDryRun(plan);
    }
}
