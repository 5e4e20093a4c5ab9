package io.raftkv.ctl.feature.backup.create;

import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.host.ProcessIdentity;
import io.raftkv.ctl.service.backup.BackupFetcher;
import io.raftkv.ctl.service.backup.ChainWriter;
import io.raftkv.ctl.service.backup.WritableDirectoryCheck;
import io.raftkv.ctl.service.repository.BackupPruner;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.RepositoryLock;
import io.raftkv.ctl.service.repository.RepositoryLockFile;
import io.raftkv.ctl.service.repository.RetentionDecision;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.BackupId;
import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The repository that continuous backup writes to. Each call opens it and holds its lock only for that call, so an
 * unmounted disk or a new key is noticed, and other commands can run in between.
 *
 * @param progress may throw to cancel a transfer
 */
record FollowedRepository(
        Supplier<RepositoryStorage> storage,
        NamedRepository location,
        KeySource keySource,
        Clock clock,
        BackupProgressListener progress,
        Consumer<String> warnings,
        PruneScope pruneScope) {

    FollowedRepository(
            Supplier<RepositoryStorage> storage,
            NamedRepository location,
            KeySource keySource,
            Clock clock,
            BackupProgressListener progress,
            Consumer<String> warnings) {
        this(storage, location, keySource, clock, progress, warnings, new PruneScope());
    }

    /** Opens the repository and checks that archives can be written to it. */
    Repository open() throws IOException {
        Repository repository = Repository.open(storage.get());
        ChainWriter.requireKey(repository, location, keySource.read());
        repository.directory().ifPresent(WritableDirectoryCheck::requireWritable);
        return repository;
    }

    /** See {@link ChainWriter#start}. */
    BackupChain start(BackupFetcher origin, Optional<String> gapCause) throws IOException {
        pruneScope.startingChain();
        Repository repository = Repository.open(storage.get());
        try (RepositoryLock lock = lockToAdd(repository)) {
            repository.renewMarker(warnings);
            return writer(lock, origin).start(gapCause);
        }
    }

    /** Creates an extra full backup. It lets no backup expire, so it needs no listing of the whole repository. */
    BackupChain startExtra(BackupFetcher origin, BackupId regular) throws IOException {
        try (RepositoryLock lock = lockToAdd(Repository.open(storage.get()))) {
            return writer(lock, origin).startAs(clock.instant(), entry -> entry.asExtraAfter(regular));
        }
    }

    /** See {@link ChainWriter#extend}. Returns empty if the chain's end is no longer a usable parent. */
    Optional<BackupChain> extend(BackupChain chain, BackupFetcher origin, int mergeLevel) throws IOException {
        pruneScope.extending();
        Repository repository = Repository.open(storage.get());
        try (RepositoryLock lock = lockToAdd(repository)) {
            if (!repository.isStillVerified(chain.end())) {
                return Optional.empty();
            }
            BackupChain extended = writer(lock, origin).extend(chain, Optional.of(mergeLevel));
            pruneScope.extended(extended);
            return Optional.of(extended);
        }
    }

    /** Returns whether the chain's last backup is still in the catalog, without listing anything. */
    boolean hasEndOf(BackupChain chain) throws IOException {
        return Repository.open(storage.get()).isStillVerified(chain.end());
    }

    /** Returns whether every archive of the chain still exists and has not failed a check. */
    boolean isIntact(BackupChain chain) throws IOException {
        return Repository.open(storage.get().since(PruneScope.startOf(chain)).orElse(storage.get()))
                .verifiedEntries()
                .stream()
                .anyMatch(entry -> entry.id().equals(chain.end().id()));
    }

    /**
     * Deletes leftovers, superseded archives and expired backups. The exclusive lock delays uploads, so deleting stops
     * after half an interval.
     *
     * @return whether nothing remains to be deleted
     */
    boolean prune(FollowSettings settings, HistoryPoint live) throws IOException {
        Optional<Instant> start = pruneScope.start(clock.instant());
        Optional<RepositoryStorage> recent = start.flatMap(storage.get()::since);
        Repository repository = Repository.open(recent.orElse(storage.get()));
        try (RepositoryLock lock = repository.lockExclusive(RepositoryLock.FOLLOW_OPERATION, warnings)) {
            repository.cleanUpAbandoned(lock);
            BackupPruner pruner = new BackupPruner(repository, lock, clock);
            Set<String> clusters = new HashSet<>(settings.prunedClusters());
            clusters.add(live.clusterId());
            // Retention rules count backups, so they need the whole catalog.
            List<RetentionDecision> decisions =
                    recent.isEmpty() && settings.retention().isPresent()
                            ? pruner.decide(settings.retention().get(), clusters, Optional.of(live))
                            : pruner.decideMerged(
                                    settings.gracePeriod(), clusters, recent.isEmpty() ? Instant.MIN : start.get());
            boolean finished = pruner.execute(
                    decisions, deleted -> {}, Deadline.in(settings.interval().dividedBy(2))::isExpired);
            repository.renewMarker(warnings);
            if (finished) {
                pruneScope.prunedMerged(settings.gracePeriod());
            }
            if (finished && recent.isEmpty()) {
                pruneScope.prunedCompletely(clock.instant());
                storage.get().performanceWarning().ifPresent(warnings);
            }
            return finished;
        }
    }

    /** Removes the locks that an outage kept this process from releasing. Call only while no other call is running. */
    void removeOwnLocks() throws IOException {
        Repository repository = Repository.open(storage.get());
        for (RepositoryLockFile lock : repository.holders()) {
            if (ProcessIdentity.ofThisProcess().equals(lock.holder().process())
                    && RepositoryLock.FOLLOW_OPERATION.equals(lock.holder().operation())) {
                repository.removeLock(lock);
            }
        }
    }

    private RepositoryLock lockToAdd(Repository repository) throws IOException {
        return repository.lockToAdd(RepositoryLock.FOLLOW_OPERATION, Optional.empty(), warnings);
    }

    /** Opens the repository again, because its key may have been rotated before the lock was acquired. */
    private ChainWriter writer(RepositoryLock lock, BackupFetcher origin) throws IOException {
        Repository repository = Repository.open(storage.get());
        return new ChainWriter(
                repository,
                lock,
                ChainWriter.requireKey(repository, location, keySource.read()),
                origin,
                clock,
                step -> progress);
    }
}
