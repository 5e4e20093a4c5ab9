package io.raftkv.http;

/** A write that waits until its condition holds and may be attempted several times. */
public interface RetryableConditionalWrite {
    /**
     * Called when the write's condition has failed.
     *
     * @return false if the failure should be returned to the client
     */
    boolean continueWaiting();

    void onFinished();
}
