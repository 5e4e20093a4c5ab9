package io.raftkv.ctl.timeline;

import io.raftkv.api.AuditEntry;
import java.time.Instant;

/** @param time of the answer, by this machine's clock */
record TimelineRequest(Instant time, AuditEntry entry) {}
