package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.context.TildeExpander;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A command that does something, as opposed to one that only groups others. Most are a {@link CtlCommand}. */
public abstract class LeafCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Override
    public final Integer call() throws IOException {
        RootCommand root = (RootCommand) spec.root().userObject();
        try (Invocation invocation = root.invocation()) {
            if (isMutating()) {
                root.audit(invocation.audit(RedactedCommandLine.of(spec)), invocation);
            }
            try {
                return exitStatus(invocation);
            } finally {
                TildeExpander.flushWarnings(invocation::warn);
            }
        }
    }

    /** Whether this run may change something, and so belongs into the audit trail. */
    protected boolean isMutating() {
        return RedactedCommandLine.isMutating(spec);
    }

    /** Whether the command line has this option: its value does not tell, if it has a default. */
    protected final boolean isGiven(String option) {
        return spec.commandLine().getParseResult().hasMatchedOption(option);
    }

    /**
     * Does the work.
     *
     * @return what the process ends with, from 0 to 255
     * @throws io.raftkv.ctl.base.output.CtlException whenever the command ends without a result
     */
    protected abstract int exitStatus(Invocation invocation) throws IOException;
}
