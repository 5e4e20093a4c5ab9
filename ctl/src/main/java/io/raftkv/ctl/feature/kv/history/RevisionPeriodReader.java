package io.raftkv.ctl.feature.kv.history;

import io.raftkv.api.ExitCode;
import io.raftkv.command.KeyRange;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.RevisionsClient;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.keys.AgentKeyState;
import io.raftkv.ctl.service.keys.KeyRecord;
import io.raftkv.ctl.service.keys.KeySelection;
import java.io.IOException;
import java.util.Optional;

/** Reads one period from the cluster's revision history, which needs neither a repository nor a local agent. */
record RevisionPeriodReader(Invocation invocation, KeySelection selection, PeriodBounds bounds) {

    /** Returns the comparison's result, or empty if the caller must use a {@link PeriodReader} instead. */
    <T> Optional<T> tryCompare(PeriodComparison<T> comparison) throws IOException {
        boolean enabled = false;
        try {
            ClusterStatus status = invocation.clusterProbe().collect();
            AgentClient client = invocation.client();
            RevisionsClient history = new RevisionsClient(client);
            enabled = status.hasLeader()
                    && status.epoch() != null
                    && history.status().enabled();
            if (!enabled) {
                return Optional.empty();
            }
            RevisionPeriodLocator locator;
            try (ProgressBar progress = invocation.output().waiting("read the revision history")) {
                // Any change's timestamp can reveal a wrong clock.
                KeyRange range = bounds.usesTime() ? KeyRange.ALL : selection.span();
                locator = RevisionPeriodLocator.locate(bounds, selection, after -> history.changes(range, after));
            }
            return Optional.of(comparison.apply(
                    locator.period(status.epoch(), revision -> new AgentKeyState(client, Optional.of(revision))),
                    locator::wasRecreated));
        } catch (CtlException e) {
            if (e.exitCode() == ExitCode.INTERRUPTED) {
                throw e;
            }
            if (enabled) {
                invocation.info("reading the backups and WALs instead of the revision history: " + e.getMessage());
            }
            return Optional.empty();
        }
    }

    /** Abandons a comparison whose result depends on a key's remaining TTL, which only the log provides. */
    static void requireNoTtl(Optional<byte[]> keyWithTtl) {
        if (keyWithTtl.isPresent()) {
            throw new CtlException(
                    ExitCode.NOT_COVERED,
                    "it does not record the remaining TTL of " + KeyRecord.displayName(keyWithTtl.get()));
        }
    }
}
