package io.raftkv.ctl.feature.restore;

import io.raftkv.command.Command;
import java.time.Instant;
import java.util.Optional;

/**
 * Warns if a new epoch may not get a revision range of its own. An epoch's revisions follow from the clock, unless the
 * minimum increase of {@link Command.OpenEpoch} puts them ahead of it. See {@code agent/docs/adr/0004-determinism-time-revisions.md}.
 */
final class RevisionReuseWarning {
    private RevisionReuseWarning() {}

    /** @param replacedRevision the running cluster's revision if it is in another epoch than the backup, and otherwise 0 */
    static Optional<String> of(long backupEpoch, long replacedRevision, Instant now) {
        long safeEpoch = Math.max(
                        Math.min(backupEpoch, Command.OpenEpoch.EPOCH_IN_SECONDS_MAX)
                                + Command.OpenEpoch.MINIMUM_INCREASE_SECONDS,
                        Command.OpenEpoch.secondOf(replacedRevision))
                + 1;
        return Optional.of(Instant.ofEpochSecond(safeEpoch))
                .filter(now::isBefore)
                .map(safe ->
                        "REVISIONS MAY REPEAT: restores in quick succession can issue the same or lower revisions and fencing"
                                + " tokens. Stop the clients that hold locks or cache revisions, or wait until "
                                + safe);
    }
}
