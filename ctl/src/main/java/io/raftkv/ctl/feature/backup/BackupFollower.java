package io.raftkv.ctl.feature.backup;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.BackupPosition;
import io.raftkv.api.cluster.BackupPositionsResponse;
import io.raftkv.ctl.base.cluster.SourceNode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.repository.BackupChain;
import io.raftkv.ctl.service.repository.BackupChainResolver;
import io.raftkv.ctl.service.repository.CatalogEntry;
import io.raftkv.ctl.service.repository.Merge;
import io.raftkv.ctl.service.repository.MergePolicy;
import io.raftkv.ctl.service.repository.ParentBackupSelection;
import io.raftkv.ctl.service.repository.Repository;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;

/**
 * Keeps a repository up to date with a cluster, one {@link #step} per interval.
 *
 * <p>Each step extends the current chain with a small archive. A merge or a full backup can take much longer than an
 * interval, so it runs as a background job while the steps continue. The job's result then becomes the current chain.
 * All state can be recovered from the catalog, so the process may be killed at any time.
 */
final class BackupFollower {
    /** Pruning lists the whole repository, so it runs only about as often as merges do. */
    private static final int UPLOADS_PER_PRUNE = 24;

    private static final Duration BACKOFF_MAX = Duration.ofMinutes(5);

    private final FollowedCluster cluster;
    private final FollowedRepository repository;
    private final FollowSettings settings;
    private final Executor background;
    private final FollowListener listener;

    private PositionFactory positions;
    private boolean merging;

    /** The chain to extend, or {@code null} if it must be selected from the catalog. */
    private BackupChain chain;

    /** The previous chain, while it ends before the current one starts. */
    private Optional<BackupChain> unfinished = Optional.empty();

    /** Whether another chain may reach further than the current one, and would be selected after a restart. */
    private boolean mustExtend;

    private Optional<Job> job = Optional.empty();
    private long firstMergeableIndex;
    private int uploadsUntilPrune;
    private boolean mayHaveLeftLocks;
    private Duration backoff = Duration.ZERO;
    private Duration jobBackoff = Duration.ZERO;
    private Instant nextJobTime = Instant.MIN;

    /**
     * A merge or full backup in progress.
     *
     * @param result empty if the merge's base was no longer usable
     * @param keepIndex the entry from which the job and its result need the nodes' logs
     */
    private record Job(FutureTask<Optional<BackupChain>> result, long keepIndex) {}

    BackupFollower(
            FollowedCluster cluster,
            FollowedRepository repository,
            FollowSettings settings,
            Executor background,
            FollowListener listener) {
        this.cluster = cluster;
        this.repository = repository;
        this.settings = settings;
        this.background = background;
        this.listener = listener;
    }

    /** Uploads the new changes, if there are any, and does the work that is due. After a failure, call it again. */
    void step() throws IOException {
        finishJob();
        BackupPositionsResponse state =
                cluster.state(chain == null ? 0 : chain.end().last().index());
        try {
            if (mayHaveLeftLocks && job.isEmpty()) {
                repository.removeOwnLocks();
                mayHaveLeftLocks = false;
            }
            catchUp(state);
        } catch (IOException | RuntimeException e) {
            mayHaveLeftLocks = true;
            throw e;
        } finally {
            pruneIfDue(state.clusterId().toString()); // even after a failure, because the repository may be full
        }
        if (chain != null) {
            recordPosition(state);
            startJobIfDue();
        }
    }

    /** Uploads the pending changes, without pruning, merging or creating a full backup. */
    void flush() throws IOException {
        BackupPositionsResponse state =
                cluster.state(chain == null ? 0 : chain.end().last().index());
        if (chain == null || chain.end().epoch() != state.epoch()) {
            throw new CtlException(ExitCode.REFUSED, "there is no backup chain to continue");
        }
        if (state.lagMs() == null || state.lagMs() > 0) {
            chain = repository
                    .extend(chain, cluster.fetcher(settings.interval()), MergePolicy.FIRST_LEVEL)
                    .orElseThrow(() -> new CtlException(ExitCode.DAMAGED, "the last archive is no longer usable"));
            listener.stored(chain);
        }
        recordPosition(state);
    }

    /**
     * Returns the time before which a failed step must not be retried, because each attempt at a full backup is
     * expensive.
     */
    Duration retryDelay() {
        return chain == null ? backoff : Duration.ZERO;
    }

    private void catchUp(BackupPositionsResponse state) throws IOException {
        if (chain == null
                || chain.end().epoch() != state.epoch()
                || !chain.end().clusterId().equals(state.clusterId().toString())) {
            selectChain(state);
            upload(cluster.state(chain.end().last().index()));
        } else {
            upload(state);
        }
    }

    private void selectChain(BackupPositionsResponse state) throws IOException {
        Repository opened = repository.open();
        positions =
                new PositionFactory(opened.marker().id(), repository.location().name(), settings.interval());
        merging = opened.lockFor().isEmpty();
        firstMergeableIndex = 0;
        List<CatalogEntry> entries = opened.availableEntries();
        BackupChainResolver chains = BackupChainResolver.of(entries);
        ParentBackupSelection selection =
                ParentBackupSelection.unlimited(entries, state.clusterId().toString(), state.epoch());
        if (selection.parent().isPresent()) {
            chain = chains.chain(selection.parent().get().id()).orElseThrow();
        } else {
            startChain(state, selection.reason(), Optional.empty());
        }
        unfinished = state.find(positions.repository())
                .flatMap(position -> chains.unfinishedBefore(chain, position.index()));
    }

    private void startChain(BackupPositionsResponse state, String reason, Optional<String> gapCause)
            throws IOException {
        chain = null;
        listener.startingChain(reason);
        cluster.record(positions.beforeFullBackup(state, now()));
        backoff = doubled(backoff);
        uploadsUntilPrune = 0;
        chain = repository.start(cluster.fetcher(SourceNode.SNAPSHOT_TIMEOUT), gapCause);
        backoff = Duration.ZERO;
        listener.stored(chain);
    }

    private void upload(BackupPositionsResponse state) throws IOException {
        finishPreviousChain();
        Duration lag = state.lagMs() == null ? SourceNode.SNAPSHOT_TIMEOUT : Duration.ofMillis(state.lagMs());
        if (lag.isZero() && !mustExtend) {
            return;
        }
        uploadsUntilPrune--;
        try {
            String parent = chain.end().id();
            chain = repository
                    .extend(chain, cluster.fetcher(lag), MergePolicy.FIRST_LEVEL)
                    .orElse(null);
            if (chain == null) {
                throw new CtlException(ExitCode.DAMAGED, parent + " was deleted or has failed a check");
            }
            listener.stored(chain);
        } catch (ContinuationRefusedException e) {
            if (!e.isPermanent()) {
                throw e;
            }
            startChain(state, e.gapCause(), Optional.of(e.gapCause()));
        }
        mustExtend = false;
    }

    private void finishPreviousChain() throws IOException {
        if (unfinished.isEmpty()) {
            return;
        }
        mustExtend = true;
        try {
            Duration span = Duration.between(unfinished.get().end().backupId().startedAt(), now());
            repository.extend(unfinished.get(), cluster.fetcher(span), MergePolicy.FIRST_LEVEL);
        } catch (ContinuationRefusedException e) {
            if (!e.isPermanent()) {
                throw e;
            }
            listener.taskFailed("saving the rest of the previous chain", e);
        }
        unfinished = Optional.empty();
    }

    private void recordPosition(BackupPositionsResponse state) {
        BackupPosition position =
                positions.after(chain.end(), job.map(Job::keepIndex).orElseGet(this::keepIndex));
        if (!state.find(position.repository()).equals(Optional.of(position))) {
            cluster.record(position);
        }
    }

    private long keepIndex() {
        return merging
                ? MergePolicy.earliestBaseIndex(chain, firstMergeableIndex)
                : chain.end().last().index();
    }

    private void startJobIfDue() {
        if (job.isPresent() || now().isBefore(nextJobTime)) {
            return;
        }
        Optional<String> fullReason = settings.limit().fullBackupReason(chain, now());
        // A merge that keeps failing must not postpone the full backup.
        boolean mayMerge = merging && (fullReason.isEmpty() || jobBackoff.isZero());
        Optional<Merge> merge =
                mayMerge ? MergePolicy.due(chain, firstMergeableIndex, fullReason.isPresent()) : Optional.empty();
        BackupFetcher fetcher = cluster.fetcher(SourceNode.SNAPSHOT_TIMEOUT);
        if (merge.isPresent()) {
            startJob(() ->
                    repository.extend(merge.get().base(), fetcher, merge.get().level()));
        } else if (fullReason.isPresent()) {
            listener.startingChain(fullReason.get());
            startJob(() -> Optional.of(repository.start(fetcher, Optional.empty())));
        }
    }

    private void startJob(Callable<Optional<BackupChain>> task) {
        job = Optional.of(new Job(new FutureTask<>(task), keepIndex()));
        background.execute(job.get().result());
    }

    private void finishJob() {
        if (job.isEmpty() || !job.get().result().isDone()) {
            return;
        }
        try {
            Optional<BackupChain> result = job.get().result().get();
            jobBackoff = Duration.ZERO;
            if (result.isPresent() && chain != null) {
                switchTo(result.get());
            } else {
                chain = null;
            }
        } catch (ExecutionException e) {
            onJobFailure(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            job = Optional.empty();
        }
    }

    private void switchTo(BackupChain result) {
        if (result.end().parent() != null
                && !result.first().id().equals(chain.first().id())) {
            return; // a new chain was started during this merge
        }
        unfinished = Optional.of(chain).filter(previous -> previous.leavesGapBefore(result));
        mustExtend = chain.end().last().index() > result.end().last().index();
        chain = result;
        uploadsUntilPrune = 0;
        listener.stored(chain);
    }

    private void onJobFailure(Throwable failure) {
        if (!(failure instanceof Exception exception)) {
            throw (Error) failure;
        }
        if (chain != null && failure instanceof ContinuationRefusedException refusal && refusal.isPermanent()) {
            firstMergeableIndex = chain.end().last().index(); // the small archives stay as they are
            return;
        }
        mayHaveLeftLocks = true;
        jobBackoff = doubled(jobBackoff);
        nextJobTime = now().plus(jobBackoff);
        listener.taskFailed("a merge or full backup", exception);
    }

    private void pruneIfDue(String clusterId) {
        if (uploadsUntilPrune > 0 || job.isPresent()) {
            return;
        }
        uploadsUntilPrune = UPLOADS_PER_PRUNE;
        try {
            if (chain != null && !repository.isIntact(chain)) {
                chain = null;
            }
            if (!repository.prune(settings, clusterId)) {
                uploadsUntilPrune = 0;
            }
            listener.pruned();
        } catch (IOException | RuntimeException e) {
            mayHaveLeftLocks = true;
            if (CtlException.exitCodeOf(e) != ExitCode.LOCKED) {
                listener.taskFailed("pruning", e);
            }
        }
    }

    private Duration doubled(Duration delay) {
        return Collections.min(List.of(delay.isZero() ? settings.interval() : delay.multipliedBy(2), BACKOFF_MAX));
    }

    private Instant now() {
        return repository.clock().instant();
    }
}
