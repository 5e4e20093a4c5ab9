package io.raftkv.ctl.service.repository.catalog;

import io.raftkv.api.cluster.HistoryPoint;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The backups of one log: one epoch of a cluster, or one side of a fork within an epoch. Backups from before such a
 * fork belong to both sides.
 */
public final class BackupBranch {
    /** Agrees with the order of every log. Without lineages, the timestamp also keeps each side of a fork together. */
    public static final Comparator<CatalogEntry> ORDER = Comparator.comparingLong(CatalogEntry::epoch)
            .thenComparingLong(CatalogEntry::lastStampMillis)
            .thenComparing(CatalogEntry.BY_LOG_POSITION);

    private final List<CatalogEntry> entries;
    private final Set<String> ids;

    public BackupBranch(List<CatalogEntry> newestFirst) {
        entries = List.copyOf(newestFirst);
        ids = entries.stream().map(CatalogEntry::id).collect(Collectors.toSet());
    }

    /** Returns the branches, newest first. A backup whose unconfirmed tail was overwritten belongs to no branch. */
    public static List<BackupBranch> split(List<CatalogEntry> entries) {
        List<BackupBranch> paths = paths(entries);
        Set<String> overwritten = paths.stream()
                .filter(path -> paths.stream().anyMatch(other -> path.isOverwrittenBy(other.tip())))
                .map(path -> path.tip().id())
                .collect(Collectors.toSet());
        return overwritten.isEmpty()
                ? paths
                : split(entries.stream()
                        .filter(entry -> !overwritten.contains(entry.id()))
                        .toList());
    }

    /**
     * A backup from before the tail was written shows a reverted data directory instead. Between two unconfirmed tails,
     * the higher term wins, as in an election (Raft paper, section 5.4.1).
     */
    private boolean isOverwrittenBy(CatalogEntry other) {
        return isOverwrittenAt(other.end())
                && other.createdMillis() > Math.min(tip().lastStampMillis(), tip().createdMillis())
                && (!other.hasUnconfirmedTail()
                        || other.last().term() > tip().last().term());
    }

    /** Returns whether this branch leads to the point, except for unconfirmed tails at its end. */
    public boolean isOverwrittenAt(HistoryPoint point) {
        return tip().isOverwrittenAt(point)
                && entries.stream()
                        .takeWhile(entry -> !entry.end().leadsTo(point))
                        .allMatch(entry -> entry.isOverwrittenAt(point));
    }

    /** Links each backup to the nearest backup that leads to it, and returns the paths of that tree, newest first. */
    private static List<BackupBranch> paths(List<CatalogEntry> entries) {
        Deque<CatalogEntry> newestFirst = new ArrayDeque<>();
        Map<String, CatalogEntry> previousById = new HashMap<>();
        for (CatalogEntry entry : entries.stream().sorted(ORDER).toList()) {
            newestFirst.stream()
                    .filter(earlier -> earlier.end().leadsTo(entry.end()))
                    .findFirst()
                    .ifPresent(previous -> previousById.put(entry.id(), previous));
            newestFirst.addFirst(entry);
        }
        Set<String> continued =
                previousById.values().stream().map(CatalogEntry::id).collect(Collectors.toSet());
        return newestFirst.stream()
                .filter(entry -> !continued.contains(entry.id()))
                .map(tip -> Stream.iterate(tip, Objects::nonNull, entry -> previousById.get(entry.id()))
                        .toList())
                .map(BackupBranch::new)
                .toList();
    }

    /** Returns the backups in reverse log order. */
    public List<CatalogEntry> entries() {
        return entries;
    }

    /** Returns the backup that reaches furthest. No other branch contains it, so its ID also identifies the branch. */
    public CatalogEntry tip() {
        return entries.get(0);
    }

    public long epoch() {
        return tip().epoch();
    }

    public boolean contains(CatalogEntry entry) {
        return ids.contains(entry.id());
    }

    /** Returns the part of this branch that leads to the point. */
    public Optional<BackupBranch> upTo(HistoryPoint point) {
        List<CatalogEntry> part =
                entries.stream().dropWhile(entry -> !entry.end().leadsTo(point)).toList();
        return part.isEmpty()
                ? Optional.empty()
                : Optional.of(part.size() == entries.size() ? this : new BackupBranch(part));
    }

    public long lastCreatedMillis() {
        return entries.stream().mapToLong(CatalogEntry::createdMillis).max().orElseThrow();
    }

    /** Returns whether the other branch has a later epoch, and got its first backup after this branch's last. */
    public boolean endsBefore(BackupBranch other) {
        long last = lastCreatedMillis();
        return epoch() < other.epoch() && other.entries.stream().allMatch(entry -> entry.createdMillis() >= last);
    }
}
