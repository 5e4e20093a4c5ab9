package io.raftkv.ctl.cli;

import io.raftkv.api.ExitCode;
import java.io.IOException;

/** A command whose outcomes are those of {@link ExitCode}. */
public abstract class CtlCommand extends LeafCommand {
    @Override
    protected final int exitStatus(Invocation invocation) throws IOException {
        return run(invocation).value();
    }

    /** @throws io.raftkv.ctl.base.output.CtlException whenever the command ends without a result */
    protected abstract ExitCode run(Invocation invocation) throws IOException;
}
