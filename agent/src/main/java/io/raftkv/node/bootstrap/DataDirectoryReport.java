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
 * Reports what startup would find in a stopped node's data directory, for the offline tools. Changes nothing.
 *
 * @param raftText a description of the node's identity, or of the problem with {@code raft/}
 * @param identity present if and only if {@code raft/} is intact, like {@code termAndVote}
 * @param chosen the snapshot that startup would use
 * @param snapshots all snapshots, with the highest usable one first; verified by manifest, file names and sizes
 * @param usable the snapshots that share this node's log history, highest first
 * @param log the result of scanning {@code *.wal}, if there are any segments
 * @param termFrom the first index of each term in the log
 * @param members the active configuration at the end of the local log; empty without an identity
 * @param isLoneVoter whether this node is the only voter, so that its entire log is committed
 * @param refusal the reason that startup would fail, with its remedy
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
    /** @throws IOException if a file cannot be read; corruption is reported in the result instead */
    public static DataDirectoryReport of(Disk disk, Path dataDirectory) throws IOException {
        return of(disk, dataDirectory, new SnapshotStore(disk, dataDirectory));
    }

    /**
     * Reads the directory but checks {@link #chosen} only by manifest, file names and sizes, which is fast for any data
     * size.
     */
    public static DataDirectoryReport withoutDigests(Disk disk, Path dataDirectory) throws IOException {
        return of(disk, dataDirectory, SnapshotStore.withoutDigests(disk, dataDirectory));
    }

    private static DataDirectoryReport of(Disk disk, Path dataDirectory, SnapshotStore store) throws IOException {
        DataDirectoryLayout directory = new DataDirectoryLayout(dataDirectory);
        return of(directory, store.candidates(), DataDirectoryScan.of(disk, directory, store, Optional.empty()));
    }

    static DataDirectoryReport of(
            DataDirectoryLayout directory, List<SnapshotCandidate> snapshots, DataDirectoryScan inspected) {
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
                inspected.identity().map(identity -> StoredMembershipReader.of(identity, inspected.log(), manifest)),
                inspected
                        .identity()
                        .map(identity -> StoredMembershipReader.isSoleVoter(identity, inspected.log(), manifest))
                        .orElse(false),
                refusal(inspected));
    }

    /** Returns the cluster ID from the identity, the snapshot or the log, in that order of preference. */
    public Optional<UUID> clusterId() {
        return identity.map(StoredIdentity::clusterId)
                .or(() -> chosen.map(snapshot -> snapshot.manifest().clusterId()))
                .or(() -> log.flatMap(
                        report -> report.segments().stream().findFirst().map(segment -> segment.clusterId())));
    }

    /** Returns whether the next startup would use this snapshot. */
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

    /** Applies the start rules to the files alone, as if neither bootstrap nor join were configured. */
    private static Optional<StartRefusedException> refusal(DataDirectoryScan inspected) {
        String nodeId = inspected.identity().map(StoredIdentity::nodeId).orElse("NODE");
        StartDecision decision = StartRules.decide(
                inspected.files(), new StartSettings(true, false, true), BootstrapCheckResult.none(), nodeId);
        return decision instanceof StartDecision.Refuse refuse
                ? Optional.of(new StartRefusedException(refuse.reason(), refuse.remedy()))
                : Optional.empty();
    }
}
