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

    boolean isAnswered() {
        return stage.get() == RequestStage.ANSWERED;
    }

    /**
     * From here on, the request may take effect even if no answer comes.
     *
     * @return false if it was already answered, perhaps with "no effect": then it must not take effect
     */
    boolean handOver() {
        return stage.compareAndSet(RequestStage.OPEN, RequestStage.HANDED_OVER)
                || stage.get() == RequestStage.HANDED_OVER;
    }

    /** Nothing was proposed after all. */
    void takeBack() {
        stage.compareAndSet(RequestStage.HANDED_OVER, RequestStage.OPEN);
    }

    /** Whether the caller is the one to answer, however far the request has got. */
    boolean claimAnswer() {
        return stage.getAndSet(RequestStage.ANSWERED) != RequestStage.ANSWERED;
    }

    /** Whether the caller may send an answer that fits {@code seen}. False if the request has moved on since. */
    boolean claimAnswerAt(RequestStage seen) {
        return seen != RequestStage.ANSWERED && stage.compareAndSet(seen, RequestStage.ANSWERED);
    }
}
