package io.raftkv.node.watch;

import java.time.Duration;
import java.util.Optional;

/**
 * A client's request to watch a key range.
 *
 * @param after the revision up to which the client has all changes, or empty to start at the current revision
 * @param initial whether to send the range's full contents if {@code after} is absent or no longer buffered
 * @param timeout empty for a stream; otherwise the long-poll timeout. A long poll gets one delivery: the first change,
 *     or a bookmark at the timeout
 */
public record WatchRequest(WatchSpec subject, Optional<Long> after, boolean initial, Optional<Duration> timeout) {}
