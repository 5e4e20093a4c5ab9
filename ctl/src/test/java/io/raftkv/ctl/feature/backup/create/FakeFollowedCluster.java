package io.raftkv.ctl.feature.backup.create;

import io.raftkv.api.cluster.BackupPosition;
import io.raftkv.api.cluster.BackupPositionStatus;
import io.raftkv.api.cluster.BackupPositionsResponse;
import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.backup.ArchivedStateSummary;
import io.raftkv.backup.BackupContent;
import io.raftkv.backup.BackupSource;
import io.raftkv.backup.BackupStart;
import io.raftkv.backup.PreparedBackup;
import io.raftkv.command.Lineage;
import io.raftkv.ctl.service.backup.BackupFetcher;
import io.raftkv.ctl.service.backup.ContinuationRefusedException;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Stream;

/** A cluster that produces real archives from a log on disk, in which entry N has the timestamp 1000 + N. */
final class FakeFollowedCluster implements FollowedCluster, BackupFetcher {
    static final long FIRST_INDEX = 10;

    private final Path data;
    long applied = FIRST_INDEX;
    /** The nodes have compacted their log up to this index, so a backup that ends earlier cannot be continued. */
    long firstRetained;

    Long followsStampMillis;
    Lineage lineage;
    boolean refusesTemporarily;
    BackupPosition position;
    final List<UUID> released = new ArrayList<>();
    private long lastChange;

    FakeFollowedCluster(Path data) throws IOException {
        this.data = data;
        append();
    }

    void write() throws IOException {
        writeBookkeeping();
        lastChange = applied;
    }

    /** Appends two entries that change no data, and therefore need no backup. */
    void writeBookkeeping() throws IOException {
        applied += 2;
        append();
    }

    private void append() throws IOException {
        DataDirectoryFixture.create(data, applied, applied);
    }

    @Override
    public BackupPositionsResponse state(long afterIndex) {
        return new BackupPositionsResponse(
                DataDirectoryFixture.CLUSTER,
                1,
                applied,
                afterIndex < lastChange ? 1L : 0L,
                Stream.ofNullable(position)
                        .map(known -> new BackupPositionStatus(known, 0, true, false))
                        .toList(),
                HistoryPoint.startOfEpoch(DataDirectoryFixture.CLUSTER.toString(), 1));
    }

    @Override
    public OptionalLong snapshotBytes() {
        return OptionalLong.empty();
    }

    /** Keeps no more of the log than the position requires. */
    @Override
    public void record(BackupPosition recorded) {
        position = recorded;
        firstRetained = Math.max(firstRetained, Math.min(recorded.index(), recorded.keepIndex()));
    }

    @Override
    public void release(UUID repository) {
        released.add(repository);
    }

    @Override
    public BackupFetcher fetcher(Duration span) {
        return this;
    }

    @Override
    public BackupContent prepare() throws IOException {
        BackupSource plain = DataDirectoryFixture.source(data, applied, applied);
        return PreparedBackup.of(
                new LocalDisk(),
                new BackupSource(plain.start(), data, plain.end(), "test", lineage, null, null),
                Instant.now());
    }

    @Override
    public BackupContent prepareIncremental(BackupStart.Continuation parent) throws IOException {
        if (refusesTemporarily || parent.last().index() < firstRetained) {
            throw new ContinuationRefusedException("refused", !refusesTemporarily, null);
        }
        ArchivedStateSummary end =
                DataDirectoryFixture.source(data, applied, applied).end();
        return PreparedBackup.of(
                new LocalDisk(),
                new BackupSource(parent, data, end, "test", lineage, followsStampMillis, null),
                Instant.now());
    }
}
