package io.raftkv.node.cluster;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.command.Command;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Enables TTLs and sessions on their first use, which prevents a downgrade to version 1.1. */
public final class TtlActivator {
    private static final Logger log = LoggerFactory.getLogger(TtlActivator.class);

    private final FeatureGate features;
    private final BooleanSupplier inUse;

    /** Shared by all concurrent callers, because the leader's request queue is small. */
    private CompletableFuture<Boolean> enabling = CompletableFuture.completedFuture(false);

    /** @param inUse whether this node has applied an entry in format version 2 */
    public TtlActivator(FeatureGate features, BooleanSupplier inUse) {
        this.features = features;
        this.inUse = inUse;
    }

    /** See {@link FeatureGate#rejection}. */
    public Optional<ApiException> rejection() {
        return inUse.getAsBoolean() ? Optional.empty() : features.rejection(GatedFeature.TTL);
    }

    /**
     * Completes when TTL and session commands may be proposed.
     *
     * @return whether this call was the first use
     */
    public CompletableFuture<Boolean> enable(String caller) {
        return inUse.getAsBoolean() ? CompletableFuture.completedFuture(false) : enableOnce(caller);
    }

    private synchronized CompletableFuture<Boolean> enableOnce(String caller) {
        if (!enabling.isDone()) {
            return enabling.thenApply(first -> false);
        }
        enabling = features.enable(GatedFeature.TTL, Command.Expire.TICK, () -> !inUse.getAsBoolean())
                .handle((first, failure) -> {
                    if (failure != null) {
                        throw new CompletionException(explain(failure));
                    }
                    if (first) {
                        log.info(
                                "first use of TTLs or sessions: version 1.1 can no longer read this cluster caller=\"{}\"",
                                caller);
                    }
                    return first;
                });
        return enabling;
    }

    /** The caller is an application, which can do nothing about the operation lease. */
    private static Throwable explain(Throwable failure) {
        return failure instanceof ApiException rejected && rejected.code() == ErrorCode.LEASE_HELD
                ? new ApiException(
                        ErrorCode.NOT_SUPPORTED,
                        "TTLs and sessions cannot be used for the first time while an operation is changing"
                                + " the cluster. Try again when that operation has finished")
                : failure;
    }
}
