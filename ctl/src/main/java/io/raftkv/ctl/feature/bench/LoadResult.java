package io.raftkv.ctl.feature.bench;

import io.raftkv.ctl.base.output.CtlException;
import java.time.Duration;
import org.HdrHistogram.Histogram;

/**
 * The latencies and failures from one load test.
 *
 * @param failure the first failure, or {@code null} if there was none
 */
record LoadResult(Histogram latencies, Duration counted, long failed, CtlException failure) {}
