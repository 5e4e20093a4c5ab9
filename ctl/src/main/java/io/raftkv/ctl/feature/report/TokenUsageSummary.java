package io.raftkv.ctl.feature.report;

import java.time.Instant;
import java.util.Optional;

/**
 * A token's metadata, as reported by one node.
 *
 * @param renewed the time at which its current secret was issued
 * @param forBackups whether it permits only backups, like a schedule's token
 */
record TokenUsageSummary(
        String name, Instant renewed, Optional<Instant> end, boolean used, boolean admin, boolean forBackups) {}
