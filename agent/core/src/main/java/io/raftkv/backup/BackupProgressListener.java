package io.raftkv.backup;

/** Receives progress updates from a long-running operation. It is called frequently, on the worker thread. */
public interface BackupProgressListener {
    BackupProgressListener NONE = (doneBytes, totalBytes) -> {};

    /**
     * Reports progress.
     *
     * @param totalBytes the total, which is an estimate for archives without a manifest
     */
    void progress(long doneBytes, long totalBytes);

    /**
     * Returns a listener that maps one file's progress to the progress across several files.
     *
     * @param beforeBytes the size of the completed files
     * @param allBytes the size of all files
     */
    default BackupProgressListener part(long beforeBytes, long allBytes) {
        return (done, ignored) -> progress(Math.min(beforeBytes + done, allBytes), allBytes);
    }
}
