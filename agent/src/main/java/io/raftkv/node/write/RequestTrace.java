package io.raftkv.node.write;

import io.raftkv.raft.ProposalTimingListener;
import java.util.Arrays;
import java.util.function.ObjLongConsumer;

/**
 * Where the time of one request went: for the {@code Server-Timing} header and the line about a slow one. The thread that
 * completes the request's future writes it, and has finished when the future completes.
 */
public final class RequestTrace implements ProposalTimingListener {

    private final long[] nanos = new long[RequestPhase.values().length];
    private boolean cacheHit;
    private boolean formatsUpgraded;

    public RequestTrace() {
        Arrays.fill(nanos, -1);
    }

    /** Records a part; a second time for the same part adds up. */
    public void add(RequestPhase requestPhase, long durationNanos) {
        nanos[requestPhase.ordinal()] = Math.max(0, nanos[requestPhase.ordinal()]) + Math.max(0, durationNanos);
    }

    @Override
    public void onTiming(long queueNanos, long batchWaitNanos, long fsyncNanos, long commitNanos, long applyNanos) {
        add(RequestPhase.QUEUE, queueNanos);
        add(RequestPhase.BATCH_WAIT, batchWaitNanos);
        if (fsyncNanos >= 0) {
            add(RequestPhase.FORCE, fsyncNanos);
        }
        add(RequestPhase.QUORUM, commitNanos);
        add(RequestPhase.APPLY, applyNanos);
    }

    /** Whether there was such a part. */
    public boolean has(RequestPhase requestPhase) {
        return nanos[requestPhase.ordinal()] >= 0;
    }

    /** A read was answered from the cache. */
    public void markCacheHit() {
        cacheHit = true;
    }

    public boolean isCacheHit() {
        return cacheHit;
    }

    /** The request was the first in its cluster to use a time to live or a session. */
    public void markFormatsUpgraded() {
        formatsUpgraded = true;
    }

    public boolean hasUpgradedFormats() {
        return formatsUpgraded;
    }

    /** Visits the parts that occurred, in order. */
    public void forEach(ObjLongConsumer<RequestPhase> visitor) {
        for (RequestPhase requestPhase : RequestPhase.values()) {
            if (nanos[requestPhase.ordinal()] >= 0) {
                visitor.accept(requestPhase, nanos[requestPhase.ordinal()]);
            }
        }
    }
}
