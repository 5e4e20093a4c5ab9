package io.raftkv.node.watch;

import java.util.function.ToLongFunction;

/** A request for the common progress of several watches, which {@link WatchHub} evaluates after each delivery. */
@FunctionalInterface
public interface ProgressRequest {
    /**
     * Reports the progress if it is sufficient. Called on the hub's thread, so no delivery runs concurrently.
     *
     * @param delivered supplies the revision up to which a watch's sink has been given all changes, or -1 if unknown
     * @return false to be called again
     */
    boolean tryComplete(ToLongFunction<WatchSubscription> delivered);
}
