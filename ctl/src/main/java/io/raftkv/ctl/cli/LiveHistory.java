package io.raftkv.ctl.cli;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.BackupPositionClient;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.output.BestEffort;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.repository.BackupSelector;
import io.raftkv.ctl.service.repository.BranchTree;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** Finds the history that the running cluster is on, for commands that also work without a cluster. */
public final class LiveHistory {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private LiveHistory() {}

    /** Waits only briefly, for a caller that is safe without an answer. A busy cluster may not respond in time. */
    public static Optional<HistoryPoint> find(Invocation invocation) {
        return find(invocation, invocation.timeoutOr(TIMEOUT));
    }

    /** Returns the cluster's current state, or empty if no node with a quorum responds. Other nodes may be outdated. */
    public static Optional<HistoryPoint> find(Invocation invocation, Duration timeout) {
        return BestEffort.find(() -> exactPoint(invocation, timeout)
                .or(() -> epochOf(invocation.cluster().status())));
    }

    /** Looks up a backup by its ID or as {@code latest}. Contacts the cluster only if there are several branches. */
    public static CatalogEntry requireBackup(Invocation invocation, Repository repository, String id)
            throws IOException {
        if (!id.equals(Repository.LATEST)) {
            return repository.require(id);
        }
        boolean branched = BranchTree.read(repository).branches().size() > 1;
        return BackupSelector.of(repository, branched ? find(invocation) : Optional.empty())
                .latest(Optional.empty());
    }

    /** Returns empty if the token lacks the backup role. */
    private static Optional<HistoryPoint> exactPoint(Invocation invocation, Duration timeout) {
        AgentClient client = invocation.client().withTimeout(timeout);
        try {
            return Optional.ofNullable(new BackupPositionClient(client).read().history());
        } catch (CtlException e) {
            if (e.exitCode() != ExitCode.ACCESS_DENIED) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private static Optional<HistoryPoint> epochOf(ClusterStatus status) {
        return status.leader() == null || status.clusterId() == null || status.epoch() == null
                ? Optional.empty()
                : Optional.of(HistoryPoint.startOfEpoch(status.clusterId(), status.epoch()));
    }
}
