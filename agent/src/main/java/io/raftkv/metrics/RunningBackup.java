package io.raftkv.metrics;

/** A handle that counts a backup as running until it is closed. */
public interface RunningBackup extends AutoCloseable {
    @Override
    void close();
}
