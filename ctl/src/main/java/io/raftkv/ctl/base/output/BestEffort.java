package io.raftkv.ctl.base.output;

import java.util.Optional;
import java.util.function.Supplier;

/** Reads information that a command can do without, such as the metrics of a node that may be down. */
public final class BestEffort {
    private BestEffort() {}

    /** Returns the request's result, or empty if it fails with a {@link CtlException}. */
    public static <T> Optional<T> get(Supplier<T> request) {
        return find(() -> Optional.of(request.get()));
    }

    /** Like {@link #get}, but for a request that may have no result. */
    public static <T> Optional<T> find(Supplier<Optional<T>> request) {
        try {
            return request.get();
        } catch (CtlException unavailable) {
            return Optional.empty();
        }
    }
}
