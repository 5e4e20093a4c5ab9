package io.raftkv.statemachine;

/**
 * A point-in-time view of the state, unaffected by later commits. Close it promptly, because it delays space
 * reclamation.
 */
public interface KeySpaceView extends KeySpaceReader, AutoCloseable {
    @Override
    void close();
}
