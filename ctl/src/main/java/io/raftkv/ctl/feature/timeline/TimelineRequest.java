package io.raftkv.ctl.feature.timeline;

import io.raftkv.api.access.AuditEntry;
import java.time.Instant;

/** @param time of the answer, by this machine's clock */
record TimelineRequest(Instant time, AuditEntry entry) {}
