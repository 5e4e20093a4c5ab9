package io.raftkv.ctl.feature.report;

import java.time.Instant;

record TaskTrigger(Instant time, String words) {}
