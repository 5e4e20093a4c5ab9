package io.raftkv.ctl.feature.backup.create;

import io.raftkv.api.cluster.BackupPosition;
import io.raftkv.api.cluster.BackupPositionsResponse;
import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.service.backup.ChainWriter;
import io.raftkv.ctl.service.repository.ParentBackupSelection;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/** One run of {@code backup create --incremental}, under one repository lock. */
final class IncrementalBackupRun implements ChainTarget {
    private final ChainWriter writer;
    private final IncrementalRequest request;
    private final Output output;
    private final PositionRecorder positions;

    /** The backup that this run reports. Further archives only link two chains. */
    private Optional<CatalogEntry> result = Optional.empty();

    IncrementalBackupRun(ChainWriter writer, String repositoryName, IncrementalRequest request, Output output) {
        this.writer = writer;
        this.request = request;
        this.output = output;
        UUID repository = writer.repository().marker().id();
        Optional<BackupPositionsResponse> cluster = request.readPositions(this::warnNotRetained);
        long intervalMillis = cluster.flatMap(state -> state.find(repository))
                .map(BackupPosition::intervalMs)
                .orElse(0L);
        this.positions = new PositionRecorder(
                repository, repositoryName, Duration.ofMillis(intervalMillis), cluster, this::record);
    }

    /** Creates an incremental backup, or a full backup if that is due or necessary. */
    CatalogEntry run() throws IOException {
        ChainExtender extender = new ChainExtender(writer.clock());
        try {
            extender.catchUp(this, request.live(positions.cluster()));
        } catch (IOException | CtlException e) {
            if (result.isEmpty()) {
                throw e;
            }
            leftUnfinished(extender.chain().orElseThrow(), e);
        }
        extender.recordPosition(this, chain -> chain.end().last().index());
        return result.orElseThrow();
    }

    @Override
    public ParentBackupSelection select(HistoryPoint live) throws IOException {
        return ParentBackupSelection.of(writer.repository().availableEntries(), live)
                .within(request.limit(), writer.clock().instant());
    }

    @Override
    public BackupChain start(String reason, Optional<String> gapCause) throws IOException {
        output.info("Creating a full backup: " + reason);
        return created(writer.start(gapCause));
    }

    @Override
    public boolean isDue(BackupChain chain) {
        return result.isEmpty();
    }

    @Override
    public Optional<BackupChain> extend(BackupChain chain) throws IOException {
        return Optional.of(created(writer.extend(chain, Optional.empty())));
    }

    @Override
    public void finish(BackupChain previous) throws IOException {
        BackupChain finished = writer.extend(previous, Optional.empty());
        output.info("Saved the rest of the previous chain as " + finished.end().id());
    }

    @Override
    public void leftUnfinished(BackupChain previous, Exception cause) {
        output.warnUnlessQuiet("the log after " + previous.end().id() + " was not saved: " + ErrorMessages.of(cause));
    }

    @Override
    public boolean retries() {
        return false;
    }

    @Override
    public PositionRecorder positions() {
        return positions;
    }

    private BackupChain created(BackupChain chain) {
        result = Optional.of(result.orElse(chain.end()));
        return chain;
    }

    private void record(BackupPosition position) {
        if (isFollowed()) {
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
                && positions.cluster().orElseThrow().positions().stream()
                        .anyMatch(status ->
                                status.position().repository().equals(positions.repository()) && !status.behind());
    }

    private void warnNotRetained(CtlException e) {
        output.warnUnlessQuiet("the nodes may not keep the log for the next incremental backup: " + e.getMessage());
    }
}
