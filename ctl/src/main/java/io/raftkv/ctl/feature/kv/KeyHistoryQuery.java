package io.raftkv.ctl.feature.kv;

import java.time.Instant;
import java.util.List;

/**
 * The keys and time range of a key history request.
 *
 * @param words the {@code offline history} options that select keys and values
 * @param untilNow whether no explicit end was given
 */
record KeyHistoryQuery(List<String> words, Instant since, Instant until, boolean untilNow) {}
