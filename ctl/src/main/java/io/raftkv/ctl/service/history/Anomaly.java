package io.raftkv.ctl.service.history;

import java.time.Instant;

/**
 * High minutes that last until now.
 *
 * @param level of the last minutes
 * @param before the level of the half hour before
 */
public record Anomaly(Indicator vital, Instant since, long level, long before) {}
