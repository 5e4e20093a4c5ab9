package io.raftkv.ctl.feature.report;

import java.time.Instant;

/**
 * An entry of a node's audit log.
 *
 * @param denials the number of 401 and 403 responses; one entry can represent many requests
 */
record ReportedAuditEntry(Instant time, String who, String address, String route, boolean succeeded, int denials) {}
