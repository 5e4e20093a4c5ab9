package io.raftkv.statemachine;

/** One instant of the state, unaffected by later commits; close it soon, it holds back space reclamation. */
public interface KeySpaceView extends KeySpaceReader, AutoCloseable {
    @Override
    void close();
}
