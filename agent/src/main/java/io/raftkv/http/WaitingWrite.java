package io.raftkv.http;

/** A write that waits until its condition holds, and may be tried several times. */
public interface WaitingWrite {
    /** Its condition has failed. @return false if the client is to be told so */
    boolean continueWaiting();

    void onFinished();
}
