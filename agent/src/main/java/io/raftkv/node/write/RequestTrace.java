package io.raftkv.node.write;

import io.raftkv.raft.ProposalTimingListener;
import java.util.Arrays;
import java.util.function.ObjLongConsumer;

/**
 * Records a request's latency by phase, for the {@code Server-Timing} header and the slow request log. The thread that
 * completes the request's future finishes writing the trace before completing it.
 */
public final class RequestTrace implements ProposalTimingListener {

    private final long[] nanos = new long[RequestPhase.values().length];
    private boolean cacheHit;
    private long deletedKeys;
    private long overwrites;

    public RequestTrace() {
        Arrays.fill(nanos, -1);
    }

    /** Records time spent in a phase. Repeated calls accumulate. */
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

    /** Returns whether the phase occurred. */
    public boolean has(RequestPhase requestPhase) {
        return nanos[requestPhase.ordinal()] >= 0;
    }

    public void markCacheHit() {
        cacheHit = true;
    }

    public boolean isCacheHit() {
        return cacheHit;
    }

    /** Counts existing keys that the request deleted, for the audit log. */
    public void addDeletedKeys(int count) {
        deletedKeys += count;
    }

    public long deletedKeys() {
        return deletedKeys;
    }

    /** Counts the request's writes to existing keys, for the audit log. */
    public void addOverwrites(int count) {
        overwrites += count;
    }

    public long overwrites() {
        return overwrites;
    }

    /** Visits the phases that occurred, in order. */
    public void forEach(ObjLongConsumer<RequestPhase> visitor) {
        for (RequestPhase requestPhase : RequestPhase.values()) {
            if (nanos[requestPhase.ordinal()] >= 0) {
                visitor.accept(requestPhase, nanos[requestPhase.ordinal()]);
            }
        }
    }
}
