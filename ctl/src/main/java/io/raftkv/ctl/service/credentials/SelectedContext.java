package io.raftkv.ctl.service.credentials;

import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.ContextStore;
import io.raftkv.ctl.base.output.CtlException;
import java.nio.file.Path;
import java.util.function.Supplier;

/** The context that a command uses, for services that update the context while the command runs. */
public final class SelectedContext {
    private final Supplier<Context> current;
    private final Supplier<ContextStore> store;
    private final Runnable reload;

    /**
     * @param current returns the context, including overrides from options and environment variables
     * @param store reads the context files
     * @param reload discards the command's cached context and client
     */
    public SelectedContext(Supplier<Context> current, Supplier<ContextStore> store, Runnable reload) {
        this.current = current;
        this.store = store;
        this.reload = reload;
    }

    Context current() {
        return current.get();
    }

    ContextStore store() {
        return store.get();
    }

    /** Stores a changed context, which the command uses from then on. */
    void save(Context changed) {
        store().writable().with(changed).save();
        reload.run();
    }

    /** Returns the file that is named after the context, in a directory next to the context file. */
    Path localFile(String directory, String suffix) {
        Path contexts = store().writable().path().toAbsolutePath();
        return contexts.resolveSibling(directory).resolve(current().name() + suffix);
    }

    /** Returns the context as it is stored, without overrides. */
    public Context stored() {
        String name = current().name();
        return store().contexts().stream()
                .filter(context -> context.name().equals(name))
                .findFirst()
                .orElseThrow(() -> CtlException.usage(
                        "tokens are stored per context, but no context is selected",
                        "raftkvctl context add NAME --endpoints URL"));
    }
}
