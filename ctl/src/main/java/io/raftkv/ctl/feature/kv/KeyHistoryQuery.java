package io.raftkv.ctl.feature.kv;

import java.time.Instant;
import java.util.List;

/**
 * What is asked.
 *
 * @param words options of {@code offline history} that choose keys and values
 * @param untilNow whether no other end was given
 */
record KeyHistoryQuery(List<String> words, Instant since, Instant until, boolean untilNow) {}
