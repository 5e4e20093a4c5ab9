package io.raftkv.ctl.feature.bench;

import io.raftkv.ctl.base.output.CtlException;
import java.time.Duration;

/**
 * The latencies and failures from one load test.
 *
 * @param failure the first failure, or {@code null} if there was none
 */
record LoadResult(BenchLatencyHistogram latencies, Duration counted, long failed, CtlException failure) {}
