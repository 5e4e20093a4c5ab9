package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.context.TildeExpander;
import io.raftkv.ctl.base.host.ContainerAdvice;
import io.raftkv.ctl.base.output.BestEffort;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The base class for executable commands, as opposed to command groups. Most commands extend {@link CtlCommand}. */
public abstract class LeafCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Override
    public final Integer call() throws IOException {
        RootCommand root = (RootCommand) spec.root().userObject();
        try (Invocation invocation = root.invocation()) {
            invocation.reportsChanges = this instanceof SetupCommand;
            if (isMutating()) {
                root.audit(invocation.audit(CommandLineRedactor.of(spec)), invocation);
            }
            try {
                return exitStatus(invocation);
            } catch (CtlException e) {
                if (needsContainerAdvice(invocation.last(), e)) {
                    e.addRemedy(ContainerAdvice.TEXT);
                }
                throw new SudoAdvice(invocation.last(), spec).applyTo(e);
            } finally {
                TildeExpander.flushWarnings(invocation::warn);
            }
        }
    }

    private static boolean needsContainerAdvice(Invocation invocation, CtlException failure) {
        return BestEffort.find(
                        () -> failure.remedy().filter(remedy -> ContainerAdvice.isNeeded(invocation.context(), remedy)))
                .isPresent();
    }

    /** Returns whether this run may make changes and must therefore be recorded in the audit log. */
    protected boolean isMutating() {
        return CommandLineRedactor.isMutating(spec);
    }

    /** Returns this command's line, for advice to repeat the command. */
    protected final String commandLine() {
        return CommandLineRedactor.forShell(spec);
    }

    /** Returns whether the option appears on the command line, which its value cannot show if it has a default. */
    protected final boolean isGiven(String option) {
        return spec.commandLine().getParseResult().hasMatchedOption(option);
    }

    /**
     * Runs the command.
     *
     * @return the process's exit status, from 0 to 255
     * @throws CtlException if the command fails without a result
     */
    protected abstract int exitStatus(Invocation invocation) throws IOException;
}
