package io.raftkv.ctl.feature.backup.create;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.BackupPositionsResponse;
import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.ctl.base.cluster.SourceNode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.repository.ParentBackupSelection;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.MergePolicy;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;

/**
 * Keeps a repository up to date with a cluster, one {@link #step} per interval. Each step extends the chain with a
 * small archive through the {@link ChainExtender}, prunes if that is due, and starts the {@link ChainJobs} that are
 * due.
 */
final class BackupFollower {
    /** Pruning lists the repository, so it runs only about as often as merges do. */
    private static final int UPLOADS_PER_PRUNE = 24;

    private final FollowedCluster cluster;
    private final FollowedRepository repository;
    private final FollowSettings settings;
    private final FollowListener listener;
    private final ChainExtender extender;
    private final ChainJobs jobs;
    private final Backoff backoff;

    /** The ID of the repository from which the chain was selected, or {@code null} before the first selection. */
    private UUID repositoryId;

    private int uploadsUntilPrune;
    private boolean mayHaveLeftLocks;

    BackupFollower(
            FollowedCluster cluster,
            FollowedRepository repository,
            FollowSettings settings,
            Executor background,
            FollowListener listener) {
        this.cluster = cluster;
        this.repository = repository;
        this.settings = settings;
        this.listener = listener;
        this.extender = new ChainExtender(repository.clock());
        this.jobs = new ChainJobs(cluster, repository, settings, background, listener);
        this.backoff = new Backoff(settings.interval());
    }

    /** Uploads the new changes, if there are any, and does the work that is due. After a failure, call it again. */
    void step() throws IOException {
        ChainJobs.Outcome job = jobs.collect(extender);
        mayHaveLeftLocks |= job == ChainJobs.Outcome.FAILED;
        if (job == ChainJobs.Outcome.STORED) {
            uploadsUntilPrune = 0;
        }
        Step step = new Step();
        catchUp(step);
        extender.recordPosition(step, jobs::keepIndex);
        extender.chain().ifPresent(jobs::startIfDue);
        backoff.succeeded();
    }

    /** Uploads the pending changes, without pruning, merging or creating a full backup. */
    void flush() throws IOException {
        Step step = new Step();
        if (!extender.isOn(step.state.history())) {
            throw CtlException.refused("there is no backup chain to continue");
        }
        extender.extendIfDue(step);
        extender.recordPosition(step, jobs::keepIndex);
    }

    boolean hasChain() {
        return extender.chain().isPresent();
    }

    /** Counts a failed attempt at a step, and returns the time to wait before the next. */
    Duration retryDelayAfterFailure() {
        backoff.failed(extender.abandonFailedFullBackup());
        return backoff.delay();
    }

    private void catchUp(Step step) throws IOException {
        try {
            if (mayHaveLeftLocks && !jobs.isRunning()) {
                repository.removeOwnLocks();
                mayHaveLeftLocks = false;
            }
            extender.catchUp(step, step.state.history());
        } catch (IOException | RuntimeException e) {
            mayHaveLeftLocks = true;
            throw e;
        } finally {
            pruneIfDue(step.state.history()); // even after a failure, because the repository may be full
        }
    }

    private void pruneIfDue(HistoryPoint live) {
        if (uploadsUntilPrune > 0 || jobs.isRunning()) {
            return;
        }
        uploadsUntilPrune = UPLOADS_PER_PRUNE;
        try {
            if (extender.chain().isPresent()
                    && !repository.isIntact(extender.chain().get())) {
                extender.deselect();
            }
            if (!repository.prune(settings, live)) {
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

    /** The cluster and the repository during one step. */
    private final class Step implements ChainTarget {
        private final long afterIndex =
                extender.chain().map(chain -> chain.end().last().index()).orElse(0L);
        private final BackupPositionsResponse state = cluster.state(afterIndex);

        @Override
        public ParentBackupSelection select(HistoryPoint live) throws IOException {
            Repository opened = repository.open();
            if (repositoryId != null && !repositoryId.equals(opened.marker().id())) {
                cluster.release(repositoryId); // or the cluster would report the former repository's lag forever
            }
            repositoryId = opened.marker().id();
            jobs.onChainSelected(opened);
            return ParentBackupSelection.of(opened.availableEntries(), live);
        }

        @Override
        public BackupChain start(String reason, Optional<String> gapCause) throws IOException {
            listener.startingChain(reason);
            uploadsUntilPrune = 0;
            BackupChain chain = repository.start(cluster.fetcher(SourceNode.SNAPSHOT_TIMEOUT), gapCause);
            listener.stored(chain);
            gapCause.ifPresent(listener::leftGap);
            return chain;
        }

        /** An idle cluster needs a backup too, if the repository has lost the last one. */
        @Override
        public boolean isDue(BackupChain chain) throws IOException {
            return !lagAfter(chain).isZero() || !repository.hasEndOf(chain);
        }

        @Override
        public Optional<BackupChain> extend(BackupChain chain) throws IOException {
            uploadsUntilPrune--;
            Optional<BackupChain> extended =
                    repository.extend(chain, cluster.fetcher(lagAfter(chain)), MergePolicy.FIRST_LEVEL);
            extended.ifPresent(listener::stored);
            return extended;
        }

        @Override
        public void finish(BackupChain previous) throws IOException {
            Duration span = Duration.between(
                    previous.end().backupId().startedAt(), repository.clock().instant());
            repository.extend(previous, cluster.fetcher(span), MergePolicy.FIRST_LEVEL);
        }

        @Override
        public void leftUnfinished(BackupChain previous, Exception cause) {
            listener.taskFailed("saving the rest of the previous chain", cause);
        }

        @Override
        public boolean retries() {
            return true;
        }

        @Override
        public PositionRecorder positions() {
            return new PositionRecorder(
                    repositoryId,
                    repository.location().name(),
                    settings.interval(),
                    Optional.of(state),
                    cluster::record);
        }

        private Duration lagAfter(BackupChain chain) {
            long index = chain.end().last().index();
            Long lagMillis = (index == afterIndex ? state : cluster.state(index)).lagMs();
            return lagMillis == null ? SourceNode.SNAPSHOT_TIMEOUT : Duration.ofMillis(lagMillis);
        }
    }
}
