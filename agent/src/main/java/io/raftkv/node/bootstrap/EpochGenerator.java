package io.raftkv.node.bootstrap;

import io.raftkv.command.Command.OpenEpoch;
import io.raftkv.datadir.RevisionFloor;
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

    /**
     * Returns an epoch whose first entry can exceed the floor. That entry opens unused epochs below its own, and each of them
     * is a step of {@link OpenEpoch#MINIMUM_INCREASE_SECONDS}. If a wrong clock needs too many steps, the epoch skips ahead instead.
     */
    static long next(long highestSeen, Instant now, RevisionFloor floor) {
        long epoch = next(highestSeen, now);
        long leadSeconds = OpenEpoch.secondOf(floor.revision()) - epoch;
        long steps = leadSeconds < 0 ? 1 : 2 + leadSeconds / (OpenEpoch.MINIMUM_INCREASE_SECONDS - 1);
        return steps > RevisionFloor.STEPS_MAX ? epoch + leadSeconds + 1 : Math.max(epoch, highestSeen + steps);
    }
}
