package io.raftkv.rocks;

import java.util.concurrent.atomic.AtomicInteger;

/** A reference-counted instance of the state database, which is closed when the last reference is released. */
final class RefCountedKeySpace {
    private final RocksKeySpace keySpace;
    private final Runnable afterClose;
    // Starts with the owner's reference, and never rises again from 0.
    private final AtomicInteger references = new AtomicInteger(1);

    RefCountedKeySpace(RocksKeySpace keySpace, Runnable afterClose) {
        this.keySpace = keySpace;
        this.afterClose = afterClose;
    }

    RocksKeySpace keySpace() {
        return keySpace;
    }

    /** Acquires a reference, which the caller must {@link #release}. Returns false if the generation is closed. */
    boolean retain() {
        return references.getAndUpdate(count -> count > 0 ? count + 1 : count) > 0;
    }

    void release() {
        if (references.decrementAndGet() == 0) {
            keySpace.close();
            afterClose.run();
        }
    }
}
