package io.raftkv.ctl.feature.kv.history;

import java.time.Instant;

/**
 * A period that no available log covers.
 *
 * @param from the start, or {@code null} if unbounded
 * @param reason the cause, or {@code null} if no backup of that period was taken
 */
record KeyHistoryGap(Instant from, Instant to, String reason) implements KeyHistoryItem {}
