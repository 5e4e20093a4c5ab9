package io.raftkv.ctl.feature.timeline;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.LiveHistory;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.service.repository.BranchTree;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.catalog.RecoveryWindow;
import io.raftkv.util.DaemonThreads;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Reads the gaps in one cluster's recovery window from a repository's catalog. */
record BackupGapReader(Invocation invocation, String clusterId) {
    /** An unresponsive repository may be the incident that the timeline has to show. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    /** @throws IOException if the repository cannot be read in time */
    List<BackupGap> read(NamedRepository location) throws IOException {
        Duration timeout = invocation.explicitTimeout().orElse(TIMEOUT);
        FutureTask<List<BackupGap>> task = new FutureTask<>(() -> readCatalog(location));
        DaemonThreads.start("backup-gaps", task);
        try {
            return task.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException(ErrorMessages.of(e.getCause() instanceof Exception cause ? cause : e), e);
        } catch (TimeoutException e) {
            throw new IOException("the repository was not read within " + HumanDuration.format(timeout), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CtlException(ExitCode.INTERRUPTED, "interrupted while reading a repository", null, e);
        } finally {
            task.cancel(true);
        }
    }

    private List<BackupGap> readCatalog(NamedRepository location) throws IOException {
        Repository repository = RepositoryOption.open(invocation, location);
        BranchTree tree = BranchTree.read(repository);
        Optional<HistoryPoint> live =
                tree.isUndetermined(clusterId, Optional.empty()) ? LiveHistory.find(invocation) : Optional.empty();
        if (tree.isUndetermined(clusterId, live)) {
            throw new IOException("its history has forked, and the current branch is unknown");
        }
        return BackupGap.of(
                location.name(),
                RecoveryWindow.of(clusterId, tree.protecting(clusterId, live), repository.availableEntries()));
    }
}
