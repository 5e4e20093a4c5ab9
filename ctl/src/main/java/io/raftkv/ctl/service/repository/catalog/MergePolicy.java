package io.raftkv.ctl.service.repository.catalog;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Decides when continuous backup merges archives, and which archives a merge has superseded.
 *
 * <p>A merge never changes an archive. It adds one incremental archive with an earlier parent, which starts a branch
 * beside the small archives. Later archives extend the new branch, and the old branch is deleted from its end, so every
 * chain is valid at every step. New archives have level 0, and each merge raises the level until it is final.
 */
public final class MergePolicy {
    public static final int FIRST_LEVEL = 0;

    /** How long superseded archives remain for commands that have already selected them. */
    public static final Duration GRACE_PERIOD = Duration.ofMinutes(5);

    /** At an interval of 10 seconds, level 1 spans 4 minutes and level 2 about an hour and a half. */
    static final int FAN_IN = 24;

    static final int FINAL_LEVEL = 2;

    /** Archives of this size are final, because nodes must retain the WAL of all others. */
    static final long FINAL_BYTES = 128L << 20;

    /** A chain that is about to end may keep this many unmerged archives, including those added during a last merge. */
    private static final int LEFTOVERS_MAX = 3;

    private MergePolicy() {}

    /**
     * Returns the merge that is due, if any.
     *
     * @param firstIndex the first entry that the nodes may still have
     * @param ending whether a full backup is due, after which this chain is never merged again
     */
    public static Optional<Merge> due(BackupChain chain, long firstIndex, boolean ending) {
        for (int level = FINAL_LEVEL - 1; level >= FIRST_LEVEL; level--) {
            BackupChain base = base(chain, firstIndex, level);
            List<CatalogEntry> tail = chain.archives()
                    .subList(base.archives().size(), chain.archives().size());
            boolean large = tail.stream().mapToLong(CatalogEntry::contentBytes).sum() >= FINAL_BYTES;
            if (ending ? tail.size() > LEFTOVERS_MAX : large) {
                return Optional.of(new Merge(base, FINAL_LEVEL));
            }
            if (Collections.frequency(
                            tail.stream().map(CatalogEntry::mergeLevel).toList(), level)
                    >= FAN_IN) {
                return Optional.of(new Merge(base, level + 1));
            }
        }
        return Optional.empty();
    }

    /** Returns the earliest entry that a later merge of this chain can start from. */
    public static long earliestBaseIndex(BackupChain chain, long firstIndex) {
        return base(chain, firstIndex, FINAL_LEVEL - 1).end().last().index();
    }

    /**
     * Returns the chain without its trailing archives up to the level. Manual and scheduled backups are never merged.
     */
    private static BackupChain base(BackupChain chain, long firstIndex, int level) {
        int length = chain.archives().size();
        int trusted = ClockFaults.of(chain.archives()).trustedLength(chain);
        // One wrong timestamp would prevent a restore by time to any moment of the merged archive.
        int shortest = trusted < length ? Math.max(1, trusted) : 1;
        while (length > shortest && isMergeable(chain.archives().get(length - 1), firstIndex, level)) {
            length--;
        }
        return new BackupChain(chain.archives().subList(0, length));
    }

    private static boolean isMergeable(CatalogEntry entry, long firstIndex, int level) {
        return entry.mergeLevel() != null
                && entry.mergeLevel() <= level
                && entry.contentBytes() < FINAL_BYTES
                && entry.snapshot().index() >= firstIndex;
    }

    /**
     * Returns the IDs of the continuous backup archives whose entries another verified chain has held for the grace
     * period. Such an archive may still be the parent of a backup that must be kept. The period ends with the newest
     * backup rather than the current time, so an interrupted restore keeps its archives for as long as the cluster is
     * down.
     *
     * @param present one cluster's entries whose archives exist
     */
    public static Set<String> superseded(List<CatalogEntry> present, Duration gracePeriod) {
        long cutoffMillis =
                CatalogEntry.newest(present).map(CatalogEntry::createdMillis).orElse(0L) - gracePeriod.toMillis();
        List<CatalogEntry> settled = present.stream()
                .filter(entry -> entry.createdMillis() <= cutoffMillis)
                .toList();
        BackupChainResolver chains = BackupChainResolver.of(settled);
        Map<String, BackupChain> longest = chains.longestVerified().stream()
                .collect(Collectors.toMap(chain -> chain.first().id(), Function.identity()));
        return settled.stream()
                .filter(entry -> entry.mergeLevel() != null)
                .filter(entry -> chains.chain(entry.id())
                        .map(own -> longest.get(own.first().id()))
                        .filter(other -> !other.contains(entry.id())
                                && other.end().last().index() >= entry.last().index())
                        .isPresent())
                .map(CatalogEntry::id)
                .collect(Collectors.toSet());
    }
}
