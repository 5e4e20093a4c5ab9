package io.raftkv.ctl.service.repository.catalog;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * One history of a cluster: its current branch, followed by the branches that this branch has replaced. A restore
 * without a backup ID selects within one history, and the retention rules count within one history.
 */
public record BackupHistory(List<BackupBranch> branches) {
    public static final BackupHistory EMPTY = new BackupHistory(List.of());

    public BackupHistory {
        branches = List.copyOf(branches);
    }

    public boolean contains(CatalogEntry entry) {
        return branches.stream().anyMatch(branch -> branch.contains(entry));
    }

    /** Returns those of the entries that belong to this history, newest first. */
    public List<CatalogEntry> filter(List<CatalogEntry> entries) {
        Map<String, CatalogEntry> byId =
                entries.stream().collect(Collectors.toMap(CatalogEntry::id, Function.identity()));
        return branches.stream()
                .flatMap(branch -> branch.entries().stream())
                .map(CatalogEntry::id)
                .distinct()
                .filter(byId::containsKey)
                .map(byId::get)
                .toList();
    }

    /** Returns the newest of the entries that belong to this history, except final backups. */
    public Optional<CatalogEntry> newest(List<CatalogEntry> entries) {
        return filter(entries).stream().filter(entry -> !entry.undoesRestore()).findFirst();
    }

    /** Omits the retired sides of forks within an epoch, whose indexes and times overlap those of the current side. */
    public BackupHistory withOneBranchPerEpoch() {
        Map<Long, BackupBranch> byEpoch = new LinkedHashMap<>();
        branches.forEach(branch -> byEpoch.putIfAbsent(branch.epoch(), branch));
        return new BackupHistory(List.copyOf(byEpoch.values()));
    }

    /** Returns the newest backup, whether or not it can be restored. */
    public Optional<CatalogEntry> tip() {
        return branches.stream().findFirst().map(BackupBranch::tip);
    }
}
