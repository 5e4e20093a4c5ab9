package io.raftkv.http;

import java.util.concurrent.atomic.AtomicReference;

/**
 * Tracks a request's stage, which determines the outcome that its single response may report. Three threads race here
 * by design: the thread with the result, the timeout thread and the thread that is about to propose.
 */
final class RequestProgress {
    private final AtomicReference<RequestStage> stage = new AtomicReference<>(RequestStage.OPEN);

    private volatile boolean partlyApplied;

    void markPartlyApplied() {
        partlyApplied = true;
    }

    /** Returns whether one of a write's several log entries was applied. */
    boolean isPartlyApplied() {
        return partlyApplied;
    }

    RequestStage stage() {
        return stage.get();
    }

    boolean hasResponded() {
        return stage.get() == RequestStage.ANSWERED;
    }

    /**
     * Marks the request as submitted, after which it may take effect even if no response arrives.
     *
     * @return false if a response, possibly "no effect", was already sent; the request must then not take effect
     */
    boolean tryMarkSubmitted() {
        return stage.compareAndSet(RequestStage.OPEN, RequestStage.HANDED_OVER)
                || stage.get() == RequestStage.HANDED_OVER;
    }

    /** Reverts {@link #tryMarkSubmitted} when nothing was proposed. */
    void unmarkSubmitted() {
        stage.compareAndSet(RequestStage.HANDED_OVER, RequestStage.OPEN);
    }

    /** Claims the right to respond at any stage. Returns false if it was already claimed. */
    boolean claimResponse() {
        return stage.getAndSet(RequestStage.ANSWERED) != RequestStage.ANSWERED;
    }

    /** Claims the right to respond at stage {@code expected}. Returns false if the stage has since changed. */
    boolean claimResponseAt(RequestStage expected) {
        return expected != RequestStage.ANSWERED && stage.compareAndSet(expected, RequestStage.ANSWERED);
    }
}
