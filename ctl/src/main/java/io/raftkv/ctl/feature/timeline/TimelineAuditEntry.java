package io.raftkv.ctl.feature.timeline;

import io.raftkv.api.access.AuditEntry;
import java.time.Instant;

/**
 * A request from a node's audit log.
 *
 * @param time the time of the response, adjusted to the local clock
 */
record TimelineAuditEntry(Instant time, AuditEntry entry) {}
