package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.LearnedClusterIds;
import java.util.Optional;

/**
 * The ID of the cluster that a command's context belongs to. A context pins the ID, or learns it at first use as SSH
 * learns a host key. Overriding the context's endpoints does not change the ID.
 *
 * @param stored the context as its file has it, or empty for a context that no file contains
 */
record ContextClusterId(Invocation invocation, Optional<Context> stored) {
    static ContextClusterId of(Invocation invocation, boolean unstored) {
        Context context = invocation.context();
        if (unstored || context.name().equals(Context.AD_HOC_NAME)) {
            return new ContextClusterId(invocation, Optional.empty());
        }
        if (!isRedirected(invocation) && !context.name().equals(Context.LOCAL.name())) {
            return new ContextClusterId(invocation, Optional.of(context)); // saves reading the files again
        }
        return new ContextClusterId(invocation, invocation.storedContext(context.name()));
    }

    private static boolean isRedirected(Invocation invocation) {
        return invocation
                .globalOptions()
                .endpointsOverride(invocation.environment())
                .isPresent();
    }

    private LearnedClusterIds learned() {
        return LearnedClusterIds.of(invocation.environment());
    }

    Optional<String> expected() {
        return stored.isPresent()
                ? learned().expected(stored.get())
                : invocation.context().clusterId();
    }

    /** Records the first cluster that responds at the context's own endpoints, and never replaces a known ID. */
    void learn(String id) {
        if (stored.isPresent()
                && !isRedirected(invocation)
                && expected().orElse(id).equals(id)) {
            learned().learn(stored.get(), id);
        }
    }

    /** Replaces the ID with that of a cluster that the command has just created, restored or recovered. */
    void replace(String id) {
        stored.filter(any -> !isRedirected(invocation)).ifPresent(own -> {
            learned().learn(own, id);
            if (!own.clusterId().orElse(id).equals(id)) {
                Context unchanged = invocation.contextStore().require(own.name());
                invocation
                        .contextStore()
                        .writable()
                        .with(unchanged.withClusterId(Optional.of(id)))
                        .save();
            }
        });
    }
}
