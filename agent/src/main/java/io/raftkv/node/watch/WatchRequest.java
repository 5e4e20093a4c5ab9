package io.raftkv.node.watch;

import io.raftkv.store.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What a client wants to follow.
 *
 * @param after the revision up to which it knows everything; empty for "from now on"
 * @param initial whether it wants the whole content where there is no {@code after}, or the history does not reach it
 * @param patience empty for a stream. Otherwise it wants one delivery: the first change, or a bookmark after this time
 */
public record WatchRequest(Subject subject, Optional<Long> after, boolean initial, Optional<Duration> patience) {

    /** Watchers with equal subjects get the same bytes for the same changes, which are encoded once. */
    public record Subject(KeyRange range, boolean values, Format format) {
        byte[] encode(News news) {
            return format.encode(news, values);
        }
    }

    /** How news look on the wire. */
    public interface Format {
        /** @throws io.raftkv.api.ApiException TOO_LARGE */
        byte[] encode(News news, boolean values);

        /** Whether a client can take a command, or the content after a reset, in several deliveries. */
        boolean isDivisible();
    }

    /**
     * What one delivery says.
     *
     * @param reset whether the content begins anew with it
     * @param bookmark up to which everything is told with it; empty if the next delivery continues its last command, or
     *     the content
     */
    public record News(boolean reset, List<Change> changes, Optional<Long> bookmark) {}
}
