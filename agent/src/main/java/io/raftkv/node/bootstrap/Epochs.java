package io.raftkv.node.bootstrap;

import java.time.Instant;

/** Numbers of epochs. */
final class Epochs {
    static final long FIRST = 1;

    private Epochs() {}

    /**
     * The epoch that a founder or a forced recovery opens. If one backup is restored twice, on disks that know
     * nothing of each other, the two groups must not get the same epoch, or they would take each other for
     * themselves. So an epoch is the second in which it was opened, and always higher than every epoch that this
     * node has seen.
     */
    static long next(long highestSeen, Instant now) {
        return Math.max(highestSeen + 1, now.getEpochSecond());
    }
}
