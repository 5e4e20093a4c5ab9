package io.raftkv.ctl.review;

import java.time.Instant;

record TaskTrigger(Instant time, String words) {}
