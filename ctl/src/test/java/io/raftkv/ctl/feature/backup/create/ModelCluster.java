package io.raftkv.ctl.feature.backup.create;

import io.raftkv.api.cluster.BackupPosition;
import io.raftkv.api.cluster.BackupPositionStatus;
import io.raftkv.api.cluster.BackupPositionsResponse;
import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.ctl.service.repository.ParentBackupSelection;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.BackupId;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.MergePolicy;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A simulated cluster whose backups go through the real {@link ChainExtender}. It supplies any log that it is asked
 * for, so only the selection of the parent prevents a spliced chain.
 */
final class ModelCluster implements ChainTarget {
    /**
     * The data on the cluster's disks.
     *
     * @param replaced the volume that an in-place restore has overwritten, or {@code null}
     */
    record Volume(ModelEntry head, Volume replaced) {
        /** Returns the states that were visible in this history, newest first. */
        Stream<ModelEntry> past() {
            return Stream.iterate(this, Objects::nonNull, Volume::replaced).flatMap(volume -> volume.head.log());
        }
    }

    Volume volume;
    long skewMillis;

    private final ModelRepository repository;
    private final ChainExtender follower;
    private Optional<BackupPosition> position = Optional.empty();

    /** Bootstraps a cluster on new machines from the state. */
    ModelCluster(ModelRepository repository, ModelEntry state) {
        this.repository = repository;
        InstantSource time = repository::now;
        this.follower = new ChainExtender(time.withZone(ZoneOffset.UTC));
        restore(state);
    }

    HistoryPoint point() {
        return volume.head().point;
    }

    void restore(ModelEntry state) {
        long now = repository.tick();
        long epoch = Math.max(state.point.epoch() + 1, (now + skewMillis) / 1000);
        volume = new Volume(state.next(epoch, 1, now, now + skewMillis), volume);
    }

    /** @param elections 0 for a client's write, and otherwise the terms by which a restart advances */
    void append(int elections) {
        long now = repository.tick();
        volume = new Volume(volume.head().next(point().epoch(), elections, now, now + skewMillis), volume.replaced());
    }

    void backUp(boolean newProcess) throws IOException {
        if (newProcess
                || !follower.chain()
                        .map(BackupChain::end)
                        .filter(repository.catalog.entries()::contains)
                        .isPresent()) {
            follower.deselect();
        }
        follower.catchUp(this, point());
        follower.recordPosition(this, chain -> 0);
    }

    /** Runs a background job of continuous backup, with a write while it starts. */
    void runJob(boolean merge) throws IOException {
        backUp(false);
        append(0);
        CatalogEntry full = follower.chain().orElseThrow().first();
        follower.switchTo(
                merge
                        ? new BackupChain(List.of(full, repository.store(volume.head(), full, 1, skewMillis)))
                        : start("", Optional.empty()));
    }

    void createExtraFullBackup() throws IOException {
        backUp(false);
        append(0);
        BackupId regular = follower.chain().orElseThrow().regularFullBackup();
        follower.switchTo(new BackupChain(List.of(
                repository.store(volume.head(), null, null, skewMillis, entry -> entry.asExtraAfter(regular)))));
    }

    /** Creates a full backup that continuous backup does not switch to. */
    void createManualBackup() {
        append(0);
        start("", Optional.empty());
    }

    @Override
    public ParentBackupSelection select(HistoryPoint live) {
        return ParentBackupSelection.of(repository.catalog.entries(), live);
    }

    @Override
    public BackupChain start(String reason, Optional<String> gapCause) {
        return new BackupChain(List.of(repository.store(volume.head(), null, null, skewMillis)));
    }

    @Override
    public boolean isDue(BackupChain chain) {
        return !chain.end().last().equals(point().position());
    }

    @Override
    public Optional<BackupChain> extend(BackupChain chain) {
        return Optional.of(chain)
                .filter(parent -> repository.catalog.entries().contains(parent.end()))
                .map(parent -> parent.plus(
                        repository.store(volume.head(), parent.end(), MergePolicy.FIRST_LEVEL, skewMillis)));
    }

    @Override
    public void finish(BackupChain previous) {
        extend(previous);
    }

    @Override
    public void leftUnfinished(BackupChain previous, Exception cause) {
        throw new AssertionError(cause);
    }

    @Override
    public boolean retries() {
        return true;
    }

    @Override
    public PositionRecorder positions() {
        UUID id = UUID.fromString(ModelEntry.CLUSTER);
        List<BackupPositionStatus> known =
                position.map(recorded -> new BackupPositionStatus(recorded, 0, true, false)).stream()
                        .toList();
        return new PositionRecorder(
                id,
                "main",
                Duration.ZERO,
                Optional.of(new BackupPositionsResponse(
                        id, point().epoch(), volume.head().index(), null, known, point())),
                recorded -> position = Optional.of(recorded));
    }
}
