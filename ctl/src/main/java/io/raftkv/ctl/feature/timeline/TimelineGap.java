package io.raftkv.ctl.feature.timeline;

/**
 * Timeline data that could not be read.
 *
 * @param source a node ID, {@code cluster}, {@code local}, {@code repository NAME} or {@code prometheus}
 * @param part {@code history}, {@code audit trail}, {@code event log}, {@code recovery window} or {@code alerts}
 */
record TimelineGap(String source, String part, String reason) {}
