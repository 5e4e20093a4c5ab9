package io.raftkv.ctl.service.repository;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.repository.catalog.BackupHistory;
import io.raftkv.ctl.service.repository.catalog.Catalog;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Deletes the backups that no retention rule keeps, under an exclusive lock. */
public final class BackupPruner {
    private final Repository repository;
    private final RepositoryLock lock;
    private final Clock clock;

    /**
     * Creates a pruner.
     *
     * @param lock an exclusive lock, held from before the decisions until after the last deletion
     */
    public BackupPruner(Repository repository, RepositoryLock lock, Clock clock) {
        this.repository = repository;
        this.lock = lock;
        this.clock = clock;
    }

    /**
     * Decides which backups to keep.
     *
     * @param clusters the IDs of the clusters to prune; empty for all clusters in the repository
     * @param live the state of the cluster that responds, if any
     * @throws CtlException {@link ExitCode#REFUSED} if an archive is not in the catalog, because its dependencies are
     *     unknown
     */
    public List<RetentionDecision> decide(
            BackupRetentionPolicy policy, Set<String> clusters, Optional<HistoryPoint> live) throws IOException {
        return decide(
                (entries, present, pinned) -> {
                    pinned.putAll(RetentionEvaluator.finalBackups(entries, clock.instant()));
                    return RetentionEvaluator.evaluate(entries, present, histories(entries, live), policy, pinned);
                },
                clusters);
    }

    /**
     * Like {@link #decide(BackupRetentionPolicy, Set, Optional)}, but keeps everything that no merge has superseded.
     *
     * @param since older backups are kept, because {@code RepositoryStorage.since} may not list their descendants
     */
    public List<RetentionDecision> decideMerged(Duration gracePeriod, Set<String> clusters, Instant since)
            throws IOException {
        return decide(
                (entries, present, pinned) -> {
                    entries.stream()
                            .filter(entry -> entry.backupId().startedAt().isBefore(since))
                            .forEach(entry -> pinned.put(entry.id(), "older than the recent chains"));
                    return RetentionEvaluator.evaluateMerges(
                            entries, present, histories(entries, Optional.empty()), gracePeriod, pinned);
                },
                clusters);
    }

    /** Returns a decision for each of the given backups, which are deleted unless they are locked or needed. */
    public List<RetentionDecision> decideRemoval(List<CatalogEntry> backups) throws IOException {
        Set<String> ids = backups.stream().map(CatalogEntry::id).collect(Collectors.toSet());
        return decide((entries, present, pinned) -> RetentionEvaluator.evaluateDeletion(entries, ids, pinned), Set.of())
                .stream()
                .filter(decision -> ids.contains(decision.entry().id()))
                .toList();
    }

    private List<BackupHistory> histories(List<CatalogEntry> entries, Optional<HistoryPoint> live) throws IOException {
        return RetentionEvaluator.histories(new SuccessionFile(repository).treeOf(entries), live);
    }

    private interface Rules {
        List<RetentionDecision> evaluate(
                List<CatalogEntry> entries, List<CatalogEntry> present, Map<String, String> pinned) throws IOException;
    }

    private List<RetentionDecision> decide(Rules rules, Set<String> clusters) throws IOException {
        Catalog catalog = repository.catalog();
        List<RepositoryIssue> unknown = new CatalogConsistencyCheck(repository).unknownBackups(catalog);
        if (!unknown.isEmpty()) {
            RepositoryIssue first = unknown.get(0);
            throw CtlException.refused(
                    first.name() + ": " + first.kind().description() + ", so its dependencies are unknown",
                    command("raftkvctl repo check --rebuild --repo %s", repository.location()));
        }
        Map<String, String> pinned = new HashMap<>();
        for (IncomingBackupMarker mark : IncomingBackup.listMarkers(repository, lock.now())) {
            if (mark.maker() != null && mark.maker().parent() != null) {
                pinned.put(mark.maker().parent(), "needed by a backup in progress");
            }
        }
        List<CatalogEntry> entries = catalog.entries();
        entries.stream()
                .filter(entry -> !clusters.isEmpty() && !clusters.contains(entry.clusterId()))
                .forEach(entry -> pinned.put(entry.id(), "belongs to another cluster"));
        List<CatalogEntry> present = repository.available(catalog);
        List<RetentionDecision> decisions = rules.evaluate(entries, present, pinned);
        Map<String, Instant> locked = repository.lockedUntil(decisions.stream()
                .filter(decision -> !decision.kept())
                .map(RetentionDecision::entry)
                .toList());
        locked.forEach((id, until) -> pinned.put(id, "locked until " + until));
        return locked.isEmpty() ? decisions : rules.evaluate(entries, present, pinned);
    }

    /**
     * Completes deletions that a crash interrupted, then deletes the selected backups. Children are deleted before
     * their parents, so a crash never leaves an orphan.
     *
     * @param deleted called for each deleted backup
     */
    public void execute(List<RetentionDecision> decisions, Consumer<CatalogEntry> deleted) throws IOException {
        execute(decisions, deleted, () -> false);
    }

    /**
     * Deletes backups until {@code stop}, which is checked after each deletion, returns true.
     *
     * @return whether all selected backups were deleted
     */
    public boolean execute(List<RetentionDecision> decisions, Consumer<CatalogEntry> deleted, BooleanSupplier stop)
            throws IOException {
        for (CatalogEntry partlyDeleted : repository.catalog().leaving()) {
            delete(partlyDeleted, deleted);
        }
        List<CatalogEntry> toDelete = new ArrayList<>(decisions.stream()
                .filter(decision -> !decision.kept())
                .map(RetentionDecision::entry)
                .toList());
        while (!toDelete.isEmpty()) {
            Set<String> needed = new HashSet<>();
            toDelete.forEach(entry -> entry.parentId().ifPresent(needed::add));
            CatalogEntry next = toDelete.stream()
                    .filter(entry -> !needed.contains(entry.id()))
                    .findFirst()
                    .orElse(toDelete.get(0));
            delete(next, deleted);
            toDelete.remove(next);
            if (stop.getAsBoolean()) {
                break;
            }
        }
        new RepositorySpaceReserve(repository.storage()).reserve();
        return toDelete.isEmpty();
    }

    /** Completes the {@link CatalogMirror}. Call it after {@link #decide}, which rejects an incomplete catalog. */
    public void updateMirror() throws IOException {
        lock.requireHeld();
        repository.mirror().synchronize(repository.catalog().entries());
    }

    private void delete(CatalogEntry entry, Consumer<CatalogEntry> deleted) throws IOException {
        repository.delete(lock, entry, clock.instant());
        deleted.accept(entry);
    }
}
