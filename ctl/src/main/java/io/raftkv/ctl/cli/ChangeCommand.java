package io.raftkv.ctl.cli;

import io.raftkv.api.ExitCode;
import java.io.Closeable;
import java.io.IOException;
import picocli.CommandLine.Mixin;

/**
 * The base class for commands that make changes. A command only says what it would change, and gets the options
 * {@code --dry-run}, {@code --yes} and {@code --confirm}, the prompt and an audit record from this class.
 */
public abstract class ChangeCommand extends CtlCommand {
    @Mixin
    private ChangeOptions changeOptions = new ChangeOptions();

    private Closeable resources = () -> {};

    /**
     * Checks the command line and the cluster, and returns the change. This method also runs in a dry run, so only the
     * change's action may write.
     *
     * @throws io.raftkv.ctl.base.output.CtlException if the command is refused
     */
    protected abstract Change prepare(Invocation invocation) throws IOException;

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        invocation.changeOptions(changeOptions);
        try (Closeable held = this::release) {
            return prepare(invocation).run();
        }
    }

    protected final boolean isDryRun() {
        return changeOptions.dryRun();
    }

    /** Keeps a resource of {@link #prepare}, such as a lock, open until the command has ended. */
    protected final <T extends Closeable> T hold(T resource) {
        Closeable earlier = resources;
        resources = () -> {
            try (earlier) {
                resource.close();
            }
        };
        return resource;
    }

    private void release() throws IOException {
        try (Closeable held = resources) {
            resources = () -> {};
        }
    }
}
