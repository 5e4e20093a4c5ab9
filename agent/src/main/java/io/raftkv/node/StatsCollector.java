package io.raftkv.node;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.cluster.LeaderResponse;
import io.raftkv.api.node.DiskStats;
import io.raftkv.api.node.NodeStats;
import io.raftkv.api.node.RaftStats;
import io.raftkv.api.node.SnapshotResponse;
import io.raftkv.api.node.SnapshotStats;
import io.raftkv.api.node.StatsResponse;
import io.raftkv.api.node.StoreStats;
import io.raftkv.api.node.WalResponse;
import io.raftkv.api.node.WalSegmentView;
import io.raftkv.api.node.WalStats;
import io.raftkv.command.StateHeader;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.util.Sha256;
import io.raftkv.wal.SegmentInfo;
import io.raftkv.wal.Wal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Collects this node's statistics from memory, directory listings, the file store and the newest snapshot's manifest.
 * Use it only for requests that may access the disk.
 */
public final class StatsCollector {
    private static final String SNAPSHOT_PREFIX = "snapshot-";

    private final NodeIdentity self;
    private final boolean standalone;
    private final Path dataDirectory;
    private final Wal wal;
    private final WalCounters walCounters;
    private final ReadCache cache;
    private final DiskReserveGuard reserve;
    private final Supplier<Optional<PublishedSnapshot>> newestSnapshot;
    private final long startedNanos = System.nanoTime();

    StatsCollector(
            NodeResources resources,
            ReadCache cache,
            DiskReserveGuard reserve,
            Supplier<Optional<PublishedSnapshot>> newestSnapshot) {
        this.self = resources.self();
        this.standalone = !resources.config().raft().enabled();
        this.dataDirectory = resources.config().storage().dataDir();
        this.wal = resources.wal().wal();
        this.walCounters = resources.walCounters();
        this.cache = cache;
        this.reserve = reserve;
        this.newestSnapshot = newestSnapshot;
    }

    StatsResponse stats(
            EngineStatus engine,
            Membership logged,
            StateHeader state,
            LeaderResponse leader,
            int failureTolerance,
            boolean draining) {
        Optional<SnapshotManifest> snapshot = newestSnapshot.get().map(PublishedSnapshot::manifest);
        return new StatsResponse(
                new NodeStats(
                        self.nodeId(),
                        self.version(),
                        self.clusterId().toString(),
                        self.epoch(),
                        TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startedNanos),
                        Long.toString(self.bootId()),
                        draining,
                        standalone),
                new StoreStats(
                        state.keyCount(),
                        state.dataBytes(),
                        state.revision(),
                        state.hash().toHex(),
                        state.stampMillis()),
                cache.stats(),
                walStats(),
                raftStats(engine, logged, leader, failureTolerance, snapshot),
                new SnapshotStats(
                        snapshotCount(),
                        snapshot.map(SnapshotManifest::index).orElse(0L),
                        snapshot.map(SnapshotManifest::sizeBytes).orElse(0L),
                        snapshot.map(SnapshotManifest::createdMillis).orElse(0L)),
                new DiskStats(reserve.freeBytes(), totalBytes(), reserve.reserveBytes()));
    }

    WalResponse wal() {
        List<SegmentInfo> segments = wal.segments();
        return new WalResponse(
                wal.firstIndex(),
                wal.lastIndex(),
                wal.sizeBytes(),
                segments.stream()
                        .map(segment -> new WalSegmentView(
                                segment.file().getFileName().toString(),
                                segment.firstIndex(),
                                segment.lastIndex(),
                                segment.sizeBytes()))
                        .toList());
    }

    /**
     * Builds the response for a newly created snapshot.
     *
     * @param warning {@code null} for none
     */
    SnapshotResponse snapshot(SnapshotManifest manifest, long durationMillis, String warning) {
        Path directory = newestSnapshot
                .get()
                .filter(snapshot -> snapshot.manifest().index() == manifest.index())
                .map(PublishedSnapshot::directory)
                .orElseGet(() -> dataDirectory.resolve("snapshots").resolve(SNAPSHOT_PREFIX + manifest.index()));
        return new SnapshotResponse(
                directory.toAbsolutePath().toString(),
                "snapshot created successfully",
                manifest.index(),
                manifest.term(),
                manifest.sizeBytes(),
                sha256(directory.resolve(SnapshotManifest.FILE_NAME)),
                durationMillis,
                warning);
    }

    private WalStats walStats() {
        return new WalStats(
                wal.sizeBytes(),
                wal.segments().size(),
                wal.firstIndex(),
                wal.lastIndex(),
                walCounters.fsyncs(),
                walCounters.entries(),
                walCounters.bytes());
    }

    private static RaftStats raftStats(
            EngineStatus engine,
            Membership logged,
            LeaderResponse leader,
            int failureTolerance,
            Optional<SnapshotManifest> snapshot) {
        return new RaftStats(
                leader.state(),
                leader.leader(),
                engine.term(),
                engine.commitIndex(),
                engine.appliedIndex(),
                engine.lastLogIndex(),
                Math.max(
                        0,
                        engine.lastLogIndex()
                                - snapshot.map(SnapshotManifest::index).orElse(0L)),
                engine.membership().voters().size(),
                engine.membership().nonvoters().size(),
                failureTolerance,
                logged.voters().stream().map(PeerAddress::toString).toList());
    }

    private int snapshotCount() {
        Path snapshots = dataDirectory.resolve("snapshots");
        if (!Files.isDirectory(snapshots)) {
            return 0;
        }
        try (Stream<Path> children = Files.list(snapshots)) {
            return (int) children.filter(child -> child.getFileName().toString().startsWith(SNAPSHOT_PREFIX))
                    .count();
        } catch (IOException e) {
            return 0;
        }
    }

    private long totalBytes() {
        try {
            return Files.getFileStore(dataDirectory).getTotalSpace();
        } catch (IOException e) {
            return 0;
        }
    }

    private static String sha256(Path file) {
        try {
            return Sha256.of(Files.readAllBytes(file));
        } catch (IOException e) {
            throw new ApiException(ErrorCode.INTERNAL, "cannot read the snapshot's manifest: " + e);
        }
    }
}
