package io.raftkv.ctl.feature.context;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.ContextStore;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.ContextNameCompletions;
import io.raftkv.ctl.cli.Invocation;
import java.util.Optional;
import picocli.CommandLine.Parameters;

/** The optional argument that selects the stored context to change. */
final class ContextArgument {
    @Parameters(
            arity = "0..1",
            paramLabel = "NAME",
            completionCandidates = ContextNameCompletions.class,
            description = "Name of the context (default: the current context).")
    private String name;

    /** Returns the name from the argument or from {@code --context}. */
    Optional<String> name(Invocation invocation) {
        Optional<String> option = invocation.globalOptions().contextName();
        if (name != null && !option.orElse(name).equals(name)) {
            throw CtlException.usage("two contexts were specified: " + name + " and " + option.get());
        }
        return Optional.ofNullable(name).or(() -> option);
    }

    /** Returns the context as it is stored, without overrides from options or the environment. */
    Context stored(Invocation invocation) {
        ContextStore store = invocation.contextStore();
        if (store.contexts().isEmpty()) {
            throw CtlException.notFound(
                    "there is no context yet",
                    command(
                            "raftkvctl context sync %s --host HOST",
                            name(invocation).orElse("NAME")));
        }
        return name(invocation).map(store::require).orElseGet(store::current);
    }
}
