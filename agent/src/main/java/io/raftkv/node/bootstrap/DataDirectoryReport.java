package io.raftkv.node.bootstrap;

import io.raftkv.disk.Disk;
import io.raftkv.raft.GroupConfiguration;
import io.raftkv.raft.TermAndVote;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotCandidate;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.snapshot.SnapshotStore;
import io.raftkv.wal.WalReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * What a start would find in the data directory of a stopped node, for the offline tools. Changes nothing.
 *
 * @param raftText who the node is, or what is wrong with {@code raft/}
 * @param identity present exactly when {@code raft/} is whole, as is {@code termAndVote}
 * @param chosen the snapshot that a start would use
 * @param snapshots all of them, the highest usable one first; verified by manifest, names and sizes
 * @param usable those whose history this node's log shares, the highest first
 * @param log the scan of {@code *.wal}, if there are any
 * @param termFrom for each term of the log, the index at which it starts
 * @param members in force at the end of the log, as far as this disk knows; empty without an identity
 * @param isLoneVoter whether this node is the only voter, so that everything in its log is committed
 * @param refusal why a start would refuse, with its remedy
 */
public record DataDirectoryReport(
        Path path,
        String raftText,
        Optional<StoredIdentity> identity,
        Optional<TermAndVote> termAndVote,
        Optional<PublishedSnapshot> chosen,
        List<SnapshotCandidate> snapshots,
        List<PublishedSnapshot> usable,
        Optional<WalReport> log,
        NavigableMap<Long, Long> termFrom,
        Optional<GroupConfiguration> members,
        boolean isLoneVoter,
        Optional<StartRefusedException> refusal) {
    /** @throws IOException if a file cannot be read; what is damaged is reported, not thrown */
    public static DataDirectoryReport of(Disk disk, Path dataDirectory) throws IOException {
        return of(disk, dataDirectory, new SnapshotStore(disk, dataDirectory));
    }

    /**
     * The same, but {@link #chosen} is checked only by manifest, names and sizes, so it is fast for any amount of data.
     */
    public static DataDirectoryReport withoutDigests(Disk disk, Path dataDirectory) throws IOException {
        return of(disk, dataDirectory, SnapshotStore.withoutDigests(disk, dataDirectory));
    }

    private static DataDirectoryReport of(Disk disk, Path dataDirectory, SnapshotStore store) throws IOException {
        DataDirectory directory = new DataDirectory(dataDirectory);
        return of(directory, store.candidates(), DataDirectoryScan.of(disk, directory, store, Optional.empty()));
    }

    static DataDirectoryReport of(
            DataDirectory directory, List<SnapshotCandidate> snapshots, DataDirectoryScan inspected) {
        Optional<SnapshotManifest> manifest = inspected.snapshot().map(PublishedSnapshot::manifest);
        return new DataDirectoryReport(
                directory.path(),
                inspected.files().raftText(),
                inspected.identity(),
                inspected.termAndVote(),
                inspected.snapshot(),
                snapshots,
                usable(snapshots, inspected),
                inspected.log().map(WalSummary::report),
                inspected.log().map(WalSummary::termStarts).orElseGet(TreeMap::new),
                inspected.identity().map(identity -> StoredMembership.of(identity, inspected.log(), manifest)),
                inspected
                        .identity()
                        .map(identity -> StoredMembership.isSoleVoter(identity, inspected.log(), manifest))
                        .orElse(false),
                refusal(inspected));
    }

    /** Taken from the first of these that names it: identity, snapshot, log. */
    public Optional<UUID> clusterId() {
        return identity.map(StoredIdentity::clusterId)
                .or(() -> chosen.map(snapshot -> snapshot.manifest().clusterId()))
                .or(() -> log.flatMap(
                        report -> report.segments().stream().findFirst().map(segment -> segment.clusterId())));
    }

    /** Whether the next start would use it. */
    public boolean isChosen(SnapshotCandidate inspected) {
        return chosen.filter(snapshot -> snapshot.directory().equals(inspected.directory()))
                .isPresent();
    }

    private static List<PublishedSnapshot> usable(List<SnapshotCandidate> snapshots, DataDirectoryScan inspected) {
        List<PublishedSnapshot> usable = new ArrayList<>();
        for (SnapshotCandidate candidate : snapshots) {
            boolean own = inspected
                    .identity()
                    .map(identity -> StartupSnapshotSelector.isUsableFor(identity, inspected.log(), candidate))
                    .orElseGet(() -> continuedBy(inspected.log(), candidate));
            if (own) {
                usable.add(candidate.snapshot().orElseThrow());
            }
        }
        return usable;
    }

    private static boolean continuedBy(Optional<WalSummary> log, SnapshotCandidate candidate) {
        return candidate.isUsable()
                && log.map(facts -> facts.continuityWith(
                                        candidate.snapshot().orElseThrow().manifest())
                                == WalContinuity.CONTINUES)
                        .orElse(true);
    }

    /** As for a start that is told neither to found nor to join: only the files count. */
    private static Optional<StartRefusedException> refusal(DataDirectoryScan inspected) {
        String nodeId = inspected.identity().map(StoredIdentity::nodeId).orElse("NODE");
        StartDecision decision = StartRules.decide(
                inspected.files(), new StartSettings(true, false, true), BootstrapCheckResult.none(), nodeId);
        return decision instanceof StartDecision.Refuse refuse
                ? Optional.of(new StartRefusedException(refuse.reason(), refuse.remedy()))
                : Optional.empty();
    }
}
