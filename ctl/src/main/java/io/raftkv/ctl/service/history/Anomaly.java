package io.raftkv.ctl.service.history;

import java.time.Instant;

/**
 * An ongoing period in which an indicator is elevated.
 *
 * @param level the level in the most recent minutes
 * @param before the level in the half hour before the anomaly
 */
public record Anomaly(Indicator indicator, Instant since, long level, long before) {}
