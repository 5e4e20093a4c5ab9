package io.raftkv.ctl.feature.doctor;

import java.util.List;

/**
 * The findings and remarks that the history checks produce.
 *
 * @param findings the input findings with their start times added, followed by the new findings
 */
record HistoryCheckResult(List<DoctorFinding> findings, List<String> remarks) {}
