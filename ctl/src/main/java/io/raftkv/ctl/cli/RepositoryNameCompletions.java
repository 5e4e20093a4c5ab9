package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.context.ContextStore;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.output.CtlException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Supplies the repository names for shell completion. */
public final class RepositoryNameCompletions implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
        try {
            return ContextStore.open(Optional.empty(), System.getenv()).repositories().stream()
                    .map(NamedRepository::name)
                    .iterator();
        } catch (CtlException e) {
            return List.<String>of().iterator(); // completion ignores errors in the context file
        }
    }
}
