package io.raftkv.metrics;

import java.util.concurrent.atomic.LongAdder;

/**
 * What clients have done and seen since the agent started, as no series says it: keys instead of requests, and each request
 * once, on the node that the client asked. For the node's history.
 *
 * @param puts keys written, and {@code deletes}: keys deleted that existed
 * @param refusals requests for keys that the cluster could not serve, and that had no effect
 * @param errors requests for keys that failed otherwise
 * @param denials requests of any kind with wrong credentials or too few rights
 */
public record UsageCounters(
        LongAdder puts, LongAdder deletes, LongAdder refusals, LongAdder errors, LongAdder denials) {
    UsageCounters() {
        this(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
    }

    /** @param status of the answer to a client */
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
