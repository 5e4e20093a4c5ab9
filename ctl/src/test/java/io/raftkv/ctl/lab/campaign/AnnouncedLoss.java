package io.raftkv.ctl.lab.campaign;

import java.time.Instant;
import java.util.List;

/**
 * The data loss that the commands of a round have printed.
 *
 * @param keptUntilMillis the time up to which a restore or recovery keeps all writes, or {@link Long#MAX_VALUE}
 * @param rolledBack whether a command has announced the loss of the epoch that an unfinished operation started
 */
record AnnouncedLoss(long epochBefore, long epochAfter, long keptUntilMillis, boolean rolledBack) {
    /** A follower may not have received the writes that were acknowledged just before the other nodes were lost. */
    private static final long REPLICATION_MILLIS = 2000;

    static AnnouncedLoss of(List<CommandResult> results, long epochBefore, long epochAfter, long faultMillis) {
        long keptUntil = Long.MAX_VALUE;
        // An abandoned restore has already discarded the writes after its restore point.
        long abandonedAfter = Long.MAX_VALUE;
        for (CommandResult result : results) {
            if (result.command().contains("--as-it-stands")) {
                abandonedAfter = Math.min(abandonedAfter, keptUntil);
            }
            if (result.output().contains("KEPT:")) {
                keptUntil = result.find("KEPT:.* (\\d{4}-\\S+Z)")
                        .map(time -> Instant.parse(time).toEpochMilli())
                        .orElse(faultMillis - REPLICATION_MILLIS);
            }
        }
        return new AnnouncedLoss(
                epochBefore,
                epochAfter,
                Math.min(keptUntil, abandonedAfter),
                results.stream()
                        .anyMatch(result -> result.find("(NO LONGER VISIBLE|LOST: any writes that the bootstrap node)")
                                .isPresent()));
    }

    /** Every write before the restore returns. Only the writes between the restore and its undo are replaced. */
    static AnnouncedLoss ofUndoneRestore(long epochBefore, long epochAfter) {
        return new AnnouncedLoss(epochBefore, epochAfter, Long.MAX_VALUE, true);
    }

    /** Returns whether the request was served in an epoch that was rolled back. An unknown epoch, 0, never qualifies. */
    boolean abandonsEpochOf(ClientRequest request) {
        return rolledBack && request.epoch() != 0 && request.epoch() != epochBefore && request.epoch() != epochAfter;
    }

    boolean covers(ClientRequest write) {
        return write.epoch() == epochBefore
                ? epochBefore != epochAfter && write.endMillis() >= keptUntilMillis
                : abandonsEpochOf(write);
    }
}
