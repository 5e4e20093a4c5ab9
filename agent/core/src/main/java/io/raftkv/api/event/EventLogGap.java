package io.raftkv.api.event;

/**
 * A period for which the event log may lack records.
 *
 * @param sinceMillis 0 if the gap covers everything before its end
 */
public record EventLogGap(long sinceMillis, long untilMillis, String reason) {}
