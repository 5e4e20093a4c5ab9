package io.raftkv.ctl.cli;

import io.raftkv.api.ExitCode;
import java.io.IOException;

/** The base class for commands that return an {@link ExitCode}. */
public abstract class CtlCommand extends LeafCommand {
    @Override
    protected final int exitStatus(Invocation invocation) throws IOException {
        return run(invocation).value();
    }

    /**
     * Runs the command.
     *
     * @throws io.raftkv.ctl.base.output.CtlException if the command fails without a result
     */
    protected abstract ExitCode run(Invocation invocation) throws IOException;
}
