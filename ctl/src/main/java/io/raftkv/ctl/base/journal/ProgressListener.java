package io.raftkv.ctl.base.journal;

/** What a running step can say about how far it is. May be called from any thread. */
public interface ProgressListener {
    ProgressListener NONE = new ProgressListener() {
        @Override
        public void bytes(long doneBytes, long totalBytes) {}

        @Override
        public void note(String message) {}
    };

    /** @param totalBytes 0 when not known */
    void bytes(long doneBytes, long totalBytes);

    /** A few words, e.g. {@code voters 2 of 3}. */
    void note(String message);
}
