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

/** Enables a {@link GatedFeature} on its first use. */
public final class FeatureActivator {
    private static final Logger LOG = LoggerFactory.getLogger(FeatureActivator.class);

    private final FeatureGate features;
    private final GatedFeature feature;
    private final Command activation;
    private final BooleanSupplier inUse;

    /** Shared by all concurrent callers, because the leader's request queue is small. */
    private CompletableFuture<Boolean> enabling = CompletableFuture.completedFuture(false);

    /**
     * @param activation a command in the feature's format that changes no key
     * @param inUse whether this node has applied a command in that format
     */
    public FeatureActivator(FeatureGate features, GatedFeature feature, Command activation, BooleanSupplier inUse) {
        this.features = features;
        this.feature = feature;
        this.activation = activation;
        this.inUse = inUse;
    }

    public boolean isInUse() {
        return inUse.getAsBoolean();
    }

    /** See {@link FeatureGate#rejection}. */
    public Optional<ApiException> rejection() {
        return inUse.getAsBoolean() ? Optional.empty() : features.rejection(feature);
    }

    /**
     * Completes when the feature's commands may be proposed.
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
        enabling = features.enable(feature, activation, () -> !inUse.getAsBoolean())
                .handle((first, failure) -> {
                    if (failure != null) {
                        throw new CompletionException(explain(failure));
                    }
                    if (first) {
                        LOG.info(
                                "first use of {}: versions without them can no longer read this cluster caller=\"{}\"",
                                feature.description(),
                                caller);
                    }
                    return first;
                });
        return enabling;
    }

    /** The caller is an application, which can do nothing about the operation lease. */
    private Throwable explain(Throwable failure) {
        return failure instanceof ApiException rejected && rejected.code() == ErrorCode.LEASE_HELD
                ? new ApiException(
                        ErrorCode.NOT_SUPPORTED,
                        feature.description() + " cannot be used for the first time while an operation is changing"
                                + " the cluster. Try again when that operation has finished")
                : failure;
    }
}
