package io.raftkv.ctl.service.repository;

import java.io.IOException;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A file that only takes up space, and is deleted when the disk is full. Even deleting backups begins with writing
 * a lock and a mark; without this space, the one command that frees space would be the first to fail.
 */
record RepositorySpaceReserve(RepositoryStorage storage) {
    static final String FILE = "spare-room";

    /** A lock, a mark and what is written beside them, in blocks of 4 KiB. */
    private static final int BYTES = 64 << 10;

    /** Reserves the space if there is any. */
    void reserve() {
        byte[] content = new byte[BYTES];
        // A file system that compresses would give zeros no room.
        ThreadLocalRandom.current().nextBytes(content);
        try {
            storage.put(FILE, content);
        } catch (IOException noSpace) {
            // Then there is none to spare; the next prune makes some.
        }
    }

    /** @return whether there was some */
    boolean release() {
        try {
            return storage.delete(FILE);
        } catch (IOException e) {
            return false;
        }
    }
}
