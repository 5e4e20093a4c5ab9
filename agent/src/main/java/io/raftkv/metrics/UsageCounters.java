package io.raftkv.metrics;

import java.util.concurrent.atomic.LongAdder;

/**
 * Counts client activity since startup for the node history. Unlike the exported metrics, it counts keys instead of
 * write requests, and counts each request only on the node that the client called.
 *
 * @param puts keys written
 * @param deletes existing keys deleted
 * @param refusals key requests that the cluster could not serve and that had no effect
 * @param errors key requests that failed for other reasons
 * @param denials requests of any kind with invalid credentials or insufficient permissions
 */
public record UsageCounters(
        LongAdder puts, LongAdder deletes, LongAdder refusals, LongAdder errors, LongAdder denials) {
    UsageCounters() {
        this(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
    }

    /** @param status the HTTP status returned to the client */
    public void recordResponse(int status, boolean dataRequest) {
        if (status == 401 || status == 403) {
            denials.increment();
        } else if (dataRequest && (status == 429 || status == 501 || status == 503 || status == 507)) {
            refusals.increment();
        } else if (dataRequest && status >= 500) {
            errors.increment();
        }
    }
}
