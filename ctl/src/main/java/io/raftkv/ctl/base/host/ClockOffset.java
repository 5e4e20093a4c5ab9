package io.raftkv.ctl.base.host;

/**
 * A host's clock offset relative to this machine.
 *
 * @param millis the amount by which the host's clock is ahead
 * @param errorMillis the uncertainty caused by the round trip
 */
public record ClockOffset(long millis, long errorMillis) {}
