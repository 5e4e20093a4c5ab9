package io.raftkv.ctl.lab.campaign;

import java.time.Instant;
import java.util.List;

/**
 * The data loss that the commands of a round have printed.
 *
 * @param keptUntilMillis the time up to which a restore or recovery keeps all writes, or {@link Long#MAX_VALUE}
 * @param rolledBack whether a rollback has announced that it discards the epoch that its operation started
 */
record AnnouncedLoss(long epochBefore, long epochAfter, long keptUntilMillis, boolean rolledBack) {
    /** A follower may not have received the writes that were acknowledged just before the other nodes were lost. */
    private static final long REPLICATION_MILLIS = 2000;

    static AnnouncedLoss of(List<CommandResult> results, long epochBefore, long epochAfter, long faultMillis) {
        long keptUntil = Long.MAX_VALUE;
        for (CommandResult result : results) {
            if (result.output().contains("KEPT:")) {
                keptUntil = result.find("KEPT:.* (\\d{4}-\\S+Z)")
                        .map(time -> Instant.parse(time).toEpochMilli())
                        .orElse(faultMillis - REPLICATION_MILLIS);
            }
        }
        return new AnnouncedLoss(
                epochBefore,
                epochAfter,
                keptUntil,
                results.stream().anyMatch(result -> result.output().contains("NO LONGER VISIBLE")));
    }

    boolean covers(ClientRequest write) {
        return write.epoch() != epochAfter
                && (write.epoch() == epochBefore ? write.endMillis() >= keptUntilMillis : rolledBack);
    }
}
