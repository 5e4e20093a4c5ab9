package io.raftkv.ctl.cli;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;

/** The base class for commands that return an {@link ExitCode}. */
public abstract class CtlCommand extends LeafCommand {
    @Override
    protected final int exitStatus(Invocation invocation) throws IOException {
        try {
            return run(invocation).value();
        } catch (PlanChangedException changed) {
            try (Invocation dryRun = invocation.last().forNewPlan()) {
                run(dryRun);
            } catch (CtlException refused) {
                invocation.warn("the command is now refused: " + refused.getMessage());
            }
            throw changed;
        }
    }

    /**
     * Runs the command.
     *
     * @throws io.raftkv.ctl.base.output.CtlException if the command fails without a result
     */
    protected abstract ExitCode run(Invocation invocation) throws IOException;
}
