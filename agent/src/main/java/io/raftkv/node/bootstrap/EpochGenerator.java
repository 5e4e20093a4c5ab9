package io.raftkv.node.bootstrap;

import java.time.Instant;

/** Generates epoch numbers. */
final class EpochGenerator {
    static final long FIRST = 1;

    private EpochGenerator() {}

    /**
     * Returns the epoch for a bootstrap or quorum recovery: the current Unix time in seconds, and always higher than
     * any epoch that this node has seen. Two independent restores of one backup must get different epochs, or the two
     * groups would treat each other as one.
     */
    static long next(long highestSeen, Instant now) {
        return Math.max(highestSeen + 1, now.getEpochSecond());
    }
}
