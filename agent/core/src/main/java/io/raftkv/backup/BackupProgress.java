package io.raftkv.backup;

/** Is told about the progress of a long operation; called often, on the thread that does the work. */
public interface BackupProgress {
    BackupProgress NONE = (doneBytes, totalBytes) -> {};

    /** @param totalBytes estimate for archives that say nothing about themselves */
    void progress(long doneBytes, long totalBytes);

    /** For one of several files. @param beforeBytes of those that are done; @param allBytes of all of them */
    default BackupProgress part(long beforeBytes, long allBytes) {
        return (done, ignored) -> progress(Math.min(beforeBytes + done, allBytes), allBytes);
    }
}
