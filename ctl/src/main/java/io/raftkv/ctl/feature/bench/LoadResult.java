package io.raftkv.ctl.feature.bench;

import io.raftkv.ctl.base.output.CtlException;
import java.time.Duration;

/** @param failure the first one, {@code null} if there was none */
record LoadResult(BenchLatencyHistogram latencies, Duration counted, long failed, CtlException failure) {}
