package io.raftkv.ctl.feature.report;

import java.time.Instant;
import java.util.Optional;

/**
 * A token, as one node knows it.
 *
 * @param renewed when it got its secret
 * @param forBackups whether that is all it may do, as with the token of a schedule
 */
record TokenUsageSummary(
        String name, Instant renewed, Optional<Instant> end, boolean used, boolean admin, boolean forBackups) {}
