package io.raftkv.ctl.feature.timeline;

/**
 * Timeline data that could not be read.
 *
 * @param source a node ID, {@code local} or {@code prometheus}
 * @param part {@code history}, {@code audit trail} or {@code alerts}
 */
record TimelineGap(String source, String part, String reason) {}
