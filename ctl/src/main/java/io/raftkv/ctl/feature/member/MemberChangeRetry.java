package io.raftkv.ctl.feature.member;

import io.raftkv.api.ErrorCode;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import java.util.function.Supplier;

/** Repeats an idempotent membership change whose outcome is unknown, as it is when the leader fails during the request. */
final class MemberChangeRetry {
    private static final int ATTEMPTS_MAX = 3;

    private MemberChangeRetry() {}

    static void run(Cluster cluster, Runnable change) {
        call(cluster, () -> {
            change.run();
            return true;
        });
    }

    static <T> T call(Cluster cluster, Supplier<T> change) {
        for (int attempt = 1; ; attempt++) {
            try {
                return change.get();
            } catch (AgentException e) {
                if (e.errorCode() != ErrorCode.OUTCOME_UNKNOWN || attempt == ATTEMPTS_MAX) {
                    throw e;
                }
                // The probe also directs the next attempt to a working member.
                cluster.requireStatus(cluster.timeouts().agreement(), ClusterStatus::hasWorkingLeader, () -> e);
            }
        }
    }
}
