package io.raftkv.ctl.base.host;

/**
 * @param millis how far it is ahead
 * @param errorMillis how wrong that may be, because asking took time
 */
public record ClockOffset(long millis, long errorMillis) {}
