package io.raftkv.rocks;

import java.util.concurrent.atomic.AtomicInteger;

/** One life of the state. Counts its users; the last one closes it. */
final class StateGeneration {
    private final RocksKeySpace keySpace;
    private final Runnable afterClose;
    // The owner's own reference is the first; 0 is final.
    private final AtomicInteger references = new AtomicInteger(1);

    StateGeneration(RocksKeySpace keySpace, Runnable afterClose) {
        this.keySpace = keySpace;
        this.afterClose = afterClose;
    }

    RocksKeySpace keySpace() {
        return keySpace;
    }

    /** Whether this generation is now in use by the caller, who must {@link #release} it; false when it is closed. */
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
