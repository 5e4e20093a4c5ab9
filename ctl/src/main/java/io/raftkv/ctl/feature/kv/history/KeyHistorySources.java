package io.raftkv.ctl.feature.kv.history;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.context.NoContextSelectedException;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.RemoteStorageException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.KeyFileOption;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import java.io.IOException;
import java.util.Optional;

/**
 * The sources of a cluster's key history: a repository's backups and a node's log. Either may be missing.
 *
 * @param unavailableReason the reason that no node provides its log
 * @param unreachable the reason that the repository cannot be read, such as an unmounted disk
 */
record KeyHistorySources(
        Optional<ClusterArchives> archives,
        Optional<LiveWalSource> liveSource,
        Optional<CtlException> unavailableReason,
        Optional<CtlException> unreachable) {

    static KeyHistorySources find(Invocation invocation, RepositoryOption repository, KeyFileOption keyFile)
            throws IOException {
        Optional<ClusterStatus> status = status(invocation);
        Optional<LiveWalSource> liveSource = Optional.empty();
        Optional<CtlException> unavailableReason = Optional.empty();
        try {
            if (status.isPresent()) {
                liveSource = Optional.of(LiveWalSource.choose(invocation, status.get()));
            }
        } catch (CtlException e) {
            unavailableReason = Optional.of(e);
        }
        Optional<String> cluster = invocation.pinnedCluster().or(() -> status.map(ClusterStatus::clusterId));
        try {
            Optional<ClusterArchives> archives = ClusterArchives.find(invocation, repository, keyFile, cluster);
            return new KeyHistorySources(archives, liveSource, unavailableReason, Optional.empty());
        } catch (CtlException e) {
            return withoutArchives(liveSource, unavailableReason, repository, e);
        } catch (RemoteStorageException e) {
            CtlException unavailable =
                    new CtlException(e.exitCode(), e.getMessage(), e.remedy().orElse(null), e);
            return withoutArchives(liveSource, unavailableReason, repository, unavailable);
        }
    }

    /** Returns the running cluster's epoch, or else the latest epoch that has a backup. */
    long latestEpoch() {
        return liveSource
                .map(live -> live.log().epoch())
                .orElseGet(() -> archives.stream()
                        .flatMap(backups -> backups.present().stream())
                        .mapToLong(CatalogEntry::epoch)
                        .max()
                        .orElse(1));
    }

    /** Returns the reason that the latest acknowledged writes cannot be read, if any. */
    Optional<CtlException> stalenessReason() {
        return unavailableReason.or(() -> liveSource.flatMap(LiveWalSource::stalenessWarning));
    }

    /** Falls back to a responding node's log alone, because there is no option to exclude the repository. */
    private static KeyHistorySources withoutArchives(
            Optional<LiveWalSource> liveSource,
            Optional<CtlException> unavailableReason,
            RepositoryOption repository,
            CtlException cause) {
        if (liveSource.isEmpty() || repository.isGiven() || cause.exitCode() == ExitCode.USAGE) {
            throw cause;
        }
        return new KeyHistorySources(Optional.empty(), liveSource, unavailableReason, Optional.of(cause));
    }

    /** Returns the cluster's status, if any. A machine that only stores backups need not have a context selected. */
    private static Optional<ClusterStatus> status(Invocation invocation) {
        try {
            return Optional.of(invocation.clusterProbe().collectWithRetry());
        } catch (NoContextSelectedException backupsOnly) {
            return Optional.empty();
        }
    }
}
