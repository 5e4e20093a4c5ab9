package io.raftkv.ctl.bench;

import io.raftkv.ctl.output.CtlException;
import java.time.Duration;

/** @param failure the first one, {@code null} if there was none */
record LoadResult(BenchLatencyHistogram latencies, Duration counted, long failed, CtlException failure) {}
