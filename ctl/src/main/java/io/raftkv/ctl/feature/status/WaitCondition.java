package io.raftkv.ctl.feature.status;

import io.raftkv.api.Quorum;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ClusterVerdict;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Locale;

/** A condition that {@code raftkvctl wait} can wait for. */
public enum WaitCondition {
    HEALTHY,
    LEADER,
    CAUGHT_UP;

    boolean holds(ClusterStatus status, long lagMax) {
        return switch (this) {
            case HEALTHY ->
                status.verdict() == ClusterVerdict.HEALTHY
                        && status.isSettled()
                        && status.tolerates() >= new Quorum(status.voters()).faultTolerance();
            case LEADER -> status.hasLeader();
            case CAUGHT_UP -> status.isCaughtUp(lagMax);
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static final class Names implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Arrays.stream(values()).map(WaitCondition::toString).iterator();
        }
    }
}
