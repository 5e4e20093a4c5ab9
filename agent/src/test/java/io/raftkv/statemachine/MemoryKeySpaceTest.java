package io.raftkv.statemachine;

class MemoryKeySpaceTest extends KeySpaceContract {
    @Override
    protected KeySpace open() {
        return new MemoryKeySpace();
    }
}
