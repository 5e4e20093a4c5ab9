package io.raftkv.ctl.service.repository;

import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import java.io.IOException;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A placeholder file that reserves space in a repository and is deleted when the disk is full. Even deleting backups
 * first writes a lock and a marker, so without this space, pruning would fail on a full disk.
 */
record RepositorySpaceReserve(RepositoryStorage storage) {
    static final String FILE = "spare-room";

    /** Enough for a lock, a marker and their accompanying files, in 4 KiB blocks. */
    private static final int BYTES = 64 << 10;

    /** Reserves the space if there is any. */
    void reserve() {
        byte[] content = new byte[BYTES];
        // Zeros would reserve no space on a compressing file system.
        ThreadLocalRandom.current().nextBytes(content);
        try {
            if (storage.size(FILE).orElse(0L) < BYTES) {
                storage.put(FILE, content);
            }
        } catch (IOException noSpace) {
            // No space is available. The next prune frees some.
        }
    }

    /**
     * Releases the space.
     *
     * @return whether any space was reserved
     */
    boolean release() {
        try {
            return storage.delete(FILE);
        } catch (IOException e) {
            return false;
        }
    }
}
