package io.raftkv.http;

import java.util.concurrent.atomic.AtomicReference;

/**
 * How far a request has got, which decides what its one answer may still say. Threads race here on purpose: the one
 * that has a result, the one that checks the time limit, and the one that is about to propose.
 */
final class RequestProgress {
    private final AtomicReference<RequestStage> stage = new AtomicReference<>(RequestStage.OPEN);

    RequestStage stage() {
        return stage.get();
    }

    boolean hasResponded() {
        return stage.get() == RequestStage.ANSWERED;
    }

    /**
     * From here on, the request may take effect even if no answer comes.
     *
     * @return false if it was already answered, perhaps with "no effect": then it must not take effect
     */
    boolean tryMarkSubmitted() {
        return stage.compareAndSet(RequestStage.OPEN, RequestStage.HANDED_OVER)
                || stage.get() == RequestStage.HANDED_OVER;
    }

    /** Nothing was proposed after all. */
    void unmarkSubmitted() {
        stage.compareAndSet(RequestStage.HANDED_OVER, RequestStage.OPEN);
    }

    /** Whether the caller is the one to answer, however far the request has got. */
    boolean claimResponse() {
        return stage.getAndSet(RequestStage.ANSWERED) != RequestStage.ANSWERED;
    }

    /** Whether the caller may send an answer that fits {@code expected}. False if the request has moved on since. */
    boolean claimResponseAt(RequestStage expected) {
        return expected != RequestStage.ANSWERED && stage.compareAndSet(expected, RequestStage.ANSWERED);
    }
}
