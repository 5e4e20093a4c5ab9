package io.raftkv.ctl.base.journal;

/** Receives progress updates from a running step. May be called from any thread. */
public interface ProgressListener {
    ProgressListener NONE = new ProgressListener() {
        @Override
        public void bytes(long doneBytes, long totalBytes) {}

        @Override
        public void note(String message) {}
    };

    /** @param totalBytes 0 if unknown */
    void bytes(long doneBytes, long totalBytes);

    /** Reports a short status message, such as {@code voters 2 of 3}. */
    void note(String message);
}
