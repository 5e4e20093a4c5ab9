package io.raftkv.ctl.feature.backup;

import io.raftkv.api.cluster.BackupPosition;
import io.raftkv.api.cluster.BackupPositionsResponse;
import io.raftkv.ctl.base.client.BackupPositionClient;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.service.repository.BackupChain;
import io.raftkv.ctl.service.repository.BackupChainResolver;
import io.raftkv.ctl.service.repository.CatalogEntry;
import io.raftkv.ctl.service.repository.ParentBackupSelection;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** One run of {@code backup create --incremental}, which also records the repository's new position in the cluster. */
final class IncrementalBackupRun {
    private final ChainWriter writer;
    private final IncrementalRequest request;
    private final Output output;
    private final Optional<BackupPositionsResponse> cluster;
    private final Optional<BackupPosition> recorded;
    private final PositionFactory positions;

    IncrementalBackupRun(ChainWriter writer, String repositoryName, IncrementalRequest request, Output output) {
        this.writer = writer;
        this.request = request;
        this.output = output;
        UUID repository = writer.repository().marker().id();
        this.cluster = readPositions();
        this.recorded = cluster.flatMap(state -> state.find(repository));
        this.positions = new PositionFactory(
                repository,
                repositoryName,
                Duration.ofMillis(recorded.map(BackupPosition::intervalMs).orElse(0L)));
    }

    /** Creates an incremental backup, or a full backup if that is due or necessary. */
    CatalogEntry run() throws IOException {
        List<CatalogEntry> entries = writer.repository().availableEntries();
        BackupChainResolver chains = BackupChainResolver.of(entries);
        ParentBackupSelection selection = ParentBackupSelection.of(
                entries,
                request.clusterId(),
                request.epoch(),
                request.limit(),
                writer.clock().instant());
        if (selection.parent().isEmpty()) {
            BackupChain full = startChain(selection.reason(), Optional.empty());
            // The old chain now reaches further than the new one, so it would be selected as the next parent.
            record(closeGapBefore(full, chains) ? tryExtend(full).orElse(full) : full);
            return full.end();
        }
        BackupChain chain = chains.chain(selection.parent().get().id()).orElseThrow();
        if (chain.archives().size() == 1) {
            closeGapBefore(chain, chains);
        }
        try {
            chain = writer.extend(chain, Optional.empty());
        } catch (ContinuationRefusedException e) {
            // Any failure falls back to a full backup. If it prevents that too, it is reported again.
            chain = startChain(e.getMessage(), Optional.of(e.gapCause()));
        }
        record(chain);
        return chain.end();
    }

    private BackupChain startChain(String reason, Optional<String> gapCause) throws IOException {
        output.info("Creating a full backup: " + reason);
        cluster.ifPresent(
                state -> record(positions.beforeFullBackup(state, writer.clock().instant())));
        return writer.start(gapCause);
    }

    /** Saves the rest of the old chain. This follows the full backup, because writes continue until its snapshot. */
    private boolean closeGapBefore(BackupChain next, BackupChainResolver chains) {
        Optional<BackupChain> finished = recorded.flatMap(position -> chains.unfinishedBefore(next, position.index()))
                .flatMap(this::tryExtend);
        finished.ifPresent(chain -> output.info(
                "Saved the rest of the previous chain as " + chain.end().id()));
        return finished.isPresent();
    }

    private Optional<BackupChain> tryExtend(BackupChain chain) {
        try {
            return Optional.of(writer.extend(chain, Optional.empty()));
        } catch (IOException | CtlException e) {
            output.warnUnlessQuiet("the log after " + chain.end().id() + " was not saved: " + ErrorMessages.of(e));
            return Optional.empty();
        }
    }

    private Optional<BackupPositionsResponse> readPositions() {
        try {
            return request.positions().flatMap(BackupPositionClient::read);
        } catch (CtlException e) {
            warnNotRetained(e);
            return Optional.empty();
        }
    }

    private void record(BackupChain chain) {
        record(positions.after(chain.end(), chain.end().last().index()));
    }

    private void record(BackupPosition position) {
        if (cluster.isEmpty() || isFollowed()) {
            return;
        }
        try {
            request.positions().orElseThrow().put(position);
        } catch (CtlException e) {
            warnNotRetained(e);
        }
    }

    /** Returns whether continuous backup maintains the position. It still needs the WAL before this backup. */
    private boolean isFollowed() {
        return !positions.interval().isZero()
                && cluster.orElseThrow().positions().stream()
                        .anyMatch(status -> recorded.equals(Optional.of(status.position())) && !status.behind());
    }

    private void warnNotRetained(CtlException e) {
        output.warnUnlessQuiet("the nodes may not keep the log for the next incremental backup: " + e.getMessage());
    }
}
