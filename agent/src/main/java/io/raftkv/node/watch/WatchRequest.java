package io.raftkv.node.watch;

import java.time.Duration;
import java.util.Optional;

/**
 * What a client wants to follow.
 *
 * @param after the revision up to which it knows everything; empty for "from now on"
 * @param initial whether it wants the whole content where there is no {@code after}, or the history does not reach it
 * @param patience empty for a stream. Otherwise it wants one delivery: the first change, or a bookmark after this time
 */
public record WatchRequest(WatchSpec subject, Optional<Long> after, boolean initial, Optional<Duration> patience) {}
