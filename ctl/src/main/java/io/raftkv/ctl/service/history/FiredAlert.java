package io.raftkv.ctl.service.history;

import java.time.Instant;

/**
 * One period during which an alert fired. Times are accurate to 15 seconds for ranges of up to a month.
 *
 * @param severity the severity, or empty if the rule has none
 * @param subject the affected node ID, instance or repository; empty for the whole cluster
 * @param since the start time, or the start of the range if the alert was already firing
 * @param until the end time, or {@code null} if the alert was still firing at the end of the range
 */
public record FiredAlert(String name, String severity, String subject, Instant since, Instant until) {}
