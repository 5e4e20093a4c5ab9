package io.raftkv.metrics;

/** Ends when closed. */
public interface RunningBackup extends AutoCloseable {
    @Override
    void close();
}
