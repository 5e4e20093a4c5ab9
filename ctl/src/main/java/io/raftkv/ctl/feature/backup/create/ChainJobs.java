package io.raftkv.ctl.feature.backup.create;

import io.raftkv.ctl.base.cluster.SourceNode;
import io.raftkv.ctl.service.backup.BackupFetcher;
import io.raftkv.ctl.service.backup.ContinuationRefusedException;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.ExtraFullBackupPolicy;
import io.raftkv.ctl.service.repository.catalog.Merge;
import io.raftkv.ctl.service.repository.catalog.MergePolicy;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;

/** Runs continuous backup's merges and periodic full backups, one at a time, while the uploads continue. */
final class ChainJobs {
    private sealed interface State {}

    private record Idle(Instant notBefore) implements State {}

    /**
     * @param result empty if the merge's base was no longer usable
     * @param keepIndex the entry from which the job and its result need the nodes' logs
     */
    private record Running(FutureTask<Optional<BackupChain>> result, long keepIndex) implements State {}

    /** The result of {@link #collect}. */
    enum Outcome {
        NONE,
        STORED,
        FAILED
    }

    private final FollowedCluster cluster;
    private final FollowedRepository repository;
    private final FollowSettings settings;

    private final Executor background;
    private final FollowListener listener;
    private final Backoff backoff;

    private State state = new Idle(Instant.MIN);
    private long firstMergeableIndex;

    ChainJobs(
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
        this.backoff = new Backoff(settings.interval());
    }

    boolean isRunning() {
        return state instanceof Running;
    }

    /**
     * Resets the mergeable range. With Object Lock, nothing is merged, because the small archives could not be deleted.
     */
    void onChainSelected(Repository opened) {
        firstMergeableIndex = opened.lockFor().isEmpty() ? 0 : Long.MAX_VALUE;
    }

    /** Returns the entry from which the running job or a later merge needs the nodes' logs. */
    long keepIndex(BackupChain chain) {
        return state instanceof Running job
                ? job.keepIndex()
                : MergePolicy.earliestBaseIndex(chain, firstMergeableIndex);
    }

    void startIfDue(BackupChain chain) {
        Instant now = repository.clock().instant();
        if (!(state instanceof Idle idle) || now.isBefore(idle.notBefore())) {
            return;
        }
        Optional<String> regularReason = settings.limit().fullBackupReason(chain, now);
        Optional<String> fullReason = regularReason.or(
                () -> settings.extraFullBackups().flatMap(policy -> policy.reason(chain, cluster::snapshotBytes)));
        // A merge that keeps failing must not postpone the full backup.
        Optional<Merge> merge = fullReason.isEmpty() || backoff.delay().isZero()
                ? MergePolicy.due(chain, firstMergeableIndex, fullReason.isPresent())
                : Optional.empty();
        BackupFetcher fetcher = cluster.fetcher(SourceNode.SNAPSHOT_TIMEOUT);
        if (merge.isPresent()) {
            start(
                    chain,
                    () -> repository.extend(
                            merge.get().base(), fetcher, merge.get().level()));
        } else if (fullReason.isPresent()) {
            listener.startingChain(fullReason.get());
            start(
                    chain,
                    () -> Optional.of(
                            regularReason.isPresent()
                                    ? repository.start(fetcher, Optional.empty())
                                    : repository.startExtra(fetcher, chain.regularFullBackup())));
        }
    }

    private void start(BackupChain chain, Callable<Optional<BackupChain>> task) {
        Running job = new Running(new FutureTask<>(task), keepIndex(chain));
        state = job;
        background.execute(job.result());
    }

    /** Passes a finished job's result to the extender. */
    Outcome collect(ChainExtender extender) {
        if (!(state instanceof Running job) || !job.result().isDone()) {
            return Outcome.NONE;
        }
        state = new Idle(Instant.MIN);
        try {
            Optional<BackupChain> result = job.result().get();
            backoff.succeeded();
            if (result.isEmpty()) {
                extender.deselect();
            } else if (extender.switchTo(result.get())) {
                if (result.get().incrementals().isEmpty()) {
                    settings.extraFullBackups().ifPresent(ExtraFullBackupPolicy::fullBackupStored);
                }
                listener.stored(result.get());
                return Outcome.STORED;
            }
        } catch (ExecutionException e) {
            return onFailure(e.getCause(), extender.chain());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return Outcome.NONE;
    }

    private Outcome onFailure(Throwable failure, Optional<BackupChain> chain) {
        if (!(failure instanceof Exception exception)) {
            throw (Error) failure;
        }
        if (chain.isPresent() && failure instanceof ContinuationRefusedException refusal && refusal.isPermanent()) {
            firstMergeableIndex = chain.get().end().last().index(); // the small archives stay as they are
            return Outcome.NONE;
        }
        backoff.failed(true);
        state = new Idle(repository.clock().instant().plus(backoff.delay()));
        listener.taskFailed("a merge or full backup", exception);
        return Outcome.FAILED;
    }
}
