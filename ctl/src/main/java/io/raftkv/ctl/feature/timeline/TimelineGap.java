package io.raftkv.ctl.feature.timeline;

/**
 * Timeline data that could not be read.
 *
 * @param source a node ID, {@code cluster}, {@code local} or {@code prometheus}
 * @param part {@code history}, {@code audit trail}, {@code event log} or {@code alerts}
 */
record TimelineGap(String source, String part, String reason) {}
