package io.raftkv.ctl.service.repository.catalog;

import io.raftkv.ctl.base.output.HumanSize;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Decides when continuous backup starts a chain before the next regular full backup, so that the cost of a restore follows
 * the size of the data. For retention, copies and the schedule, such a chain continues the regular full backup's chain.
 */
public final class ExtraFullBackupPolicy {
    /** Either amount of log takes several seconds to replay. Lower limits would mainly enlarge the catalog. */
    public static final long SLOW_ENTRIES = 400_000;

    private static final long SLOW_BYTES = 128L << 20;

    /** Extra full backups then add at most half to the repository's growth. */
    private static final int LOG_TO_FULL_RATIO = 2;

    private static final int SHRINK_RATIO = 4;

    /** A smaller full backup is cheap to restore even if all its data has been deleted. */
    private static final long LARGE_BYTES = 64L << 20;

    private final long slowEntries;

    /** Prevents a loop if the backup after a shrink comes from a node whose snapshot is still large. */
    private boolean shrinkHandled;

    private boolean shrunk;

    /** The chain that was found too slow. It stays due, although its last merge makes it slightly smaller. */
    private String slowChain;

    public ExtraFullBackupPolicy(long slowEntries) {
        this.slowEntries = slowEntries;
    }

    /**
     * Returns the reason for an extra full backup, if one is due.
     *
     * @param snapshotBytes supplies the size of the source node's last snapshot, if known, which predicts a full backup's size
     */
    public Optional<String> reason(BackupChain chain, Supplier<OptionalLong> snapshotBytes) {
        CatalogEntry full = chain.first();
        long logBytes = chain.incrementals().stream()
                .mapToLong(CatalogEntry::contentBytes)
                .sum();
        boolean slow = chain.logEntries() >= slowEntries || logBytes >= SLOW_BYTES;
        boolean large = full.contentBytes() >= LARGE_BYTES;
        long nextBytes = slow || large ? snapshotBytes.get().orElse(full.contentBytes()) : 0;
        shrunk = large && nextBytes <= full.contentBytes() / SHRINK_RATIO;
        shrinkHandled &= shrunk;
        if (shrunk && !shrinkHandled) {
            return Optional.of("the data has shrunk from " + HumanSize.format(full.contentBytes()) + " to "
                    + HumanSize.format(nextBytes));
        }
        long uploadedBytes = chain.sizeBytes() - full.sizeBytes();
        if (slow && uploadedBytes >= LOG_TO_FULL_RATIO * Math.max(full.sizeBytes(), nextBytes)) {
            slowChain = full.id();
        }
        return full.id().equals(slowChain)
                ? Optional.of("a restore would replay " + chain.logEntries() + " log entries ("
                        + HumanSize.format(logBytes) + ")")
                : Optional.empty();
    }

    /** Records that a full backup was stored since the last call of {@link #reason}. */
    public void fullBackupStored() {
        shrinkHandled = shrunk;
    }
}
