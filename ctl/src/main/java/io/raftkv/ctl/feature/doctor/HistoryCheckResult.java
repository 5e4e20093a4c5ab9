package io.raftkv.ctl.feature.doctor;

import java.util.List;

/** @param complaints those that were given, each with its since when, and the new ones */
record HistoryCheckResult(List<DoctorFinding> complaints, List<String> remarks) {}
