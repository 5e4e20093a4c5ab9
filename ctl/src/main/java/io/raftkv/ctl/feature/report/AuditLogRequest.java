package io.raftkv.ctl.feature.report;

import java.time.Instant;

/**
 * A line of an audit trail.
 *
 * @param denials how many requests were answered with 401 or 403; one line can stand for many
 */
record AuditLogRequest(Instant time, String who, String address, String route, boolean succeeded, int denials) {}
