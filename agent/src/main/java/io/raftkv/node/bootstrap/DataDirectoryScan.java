package io.raftkv.node.bootstrap;

import io.raftkv.config.RaftConfig;
import io.raftkv.disk.Disk;
import io.raftkv.raft.TermAndVote;
import io.raftkv.raft.TermReadResult;
import io.raftkv.raft.jraft.JraftFileStore;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotCandidate;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.snapshot.SnapshotSelection;
import io.raftkv.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The result of a read-only scan of a data directory.
 *
 * @param identity present if and only if {@code raft/} is intact, like {@code termAndVote}
 * @param snapshot the snapshot to start from, if any
 * @param otherSnapshots the unused snapshots, in the order in which they were considered
 * @param log present if there are {@code *.wal} files
 */
record DataDirectoryScan(
        DataDirectoryFindings files,
        Optional<StoredIdentity> identity,
        Optional<TermAndVote> termAndVote,
        Optional<PublishedSnapshot> snapshot,
        List<SnapshotCandidate> otherSnapshots,
        Optional<WalSummary> log) {
    DataDirectoryScan withIdentity(StoredIdentity updated) {
        return new DataDirectoryScan(files, Optional.of(updated), termAndVote, snapshot, otherSnapshots, log);
    }

    /** Returns whether the directory has neither a snapshot nor a WAL, usable or not. */
    boolean isEmpty() {
        return files.snapshots() == SnapshotDirStatus.ABSENT && log.isEmpty();
    }

    /** Returns the highest epoch recorded anywhere in the data directory. */
    long highestEpoch() {
        long ofSnapshots = Stream.concat(
                        snapshot.stream(), otherSnapshots.stream().flatMap(other -> other.snapshot().stream()))
                .mapToLong(published -> published.manifest().epoch())
                .max()
                .orElse(0);
        long ofIdentity = identity.map(StoredIdentity::highestEpoch).orElse(0L);
        return Math.max(
                Math.max(ofSnapshots, ofIdentity),
                log.map(WalSummary::highestEpoch).orElse(0L));
    }

    /** Returns the ID of the cluster that the existing data belongs to. */
    Optional<UUID> formerCluster() {
        return snapshot.map(published -> published.manifest().clusterId()).or(() -> log.flatMap(WalSummary::clusterId));
    }

    /** Returns the last index covered by the snapshot or the log. */
    long lastIndex() {
        return Math.max(
                snapshot.map(published -> published.manifest().index()).orElse(0L),
                log.map(WalSummary::lastIndex).orElse(0L));
    }

    /**
     * Returns the highest term in the term file, snapshot and log. A group that starts from this data must not use a
     * lower term.
     */
    long highestTerm() {
        long written = termAndVote.map(TermAndVote::term).orElse(0L);
        long ofSnapshot = snapshot.map(published -> published.manifest().term()).orElse(0L);
        return Math.max(
                Math.max(written, ofSnapshot), log.map(WalSummary::lastTerm).orElse(0L));
    }

    /**
     * @param raftConfig the node's current configuration, or empty to assume that it is unchanged since the last start
     */
    static DataDirectoryScan of(
            Disk disk, DataDirectoryLayout directory, SnapshotStore store, Optional<RaftConfig> raftConfig)
            throws IOException {
        RaftDirScan raft = RaftDirScan.of(disk, directory);
        Optional<WalSummary> log =
                directory.hasLog(disk) ? Optional.of(WalSummary.scan(disk, directory.path())) : Optional.empty();
        SnapshotSelection choice = StartupSnapshotSelector.choose(store, raft.identity, log);
        Optional<SnapshotManifest> manifest = choice.chosen().map(PublishedSnapshot::manifest);
        IdentityChangeKind identityChange = raft.identity
                .flatMap(identity -> raftConfig.map(configured -> identityChange(identity, configured, log, manifest)))
                .orElse(IdentityChangeKind.UNCHANGED);
        DataDirectoryFindings files = new DataDirectoryFindings(
                raft.found,
                raft.text(raftConfig, identityChange),
                raft.identity.map(StoredIdentity::nodeId),
                wal(log, manifest, raft.identity),
                log.map(WalSummary::describe).orElse("no *.wal"),
                StartupSnapshotSelector.classify(choice, raft.identity.isPresent(), store.unexpectedFiles()),
                StartupSnapshotSelector.describe(choice, store.unexpectedFiles()),
                identityChange,
                raft.found == RaftDirStatus.ABSENT
                                && log.isEmpty()
                                && choice.chosen().isEmpty()
                        ? directory.findSetAsideData(disk)
                        : Optional.empty(),
                disk.exists(directory.moveInProgress()),
                raft.found == RaftDirStatus.ABSENT && disk.exists(directory.joining()));
        return new DataDirectoryScan(files, raft.identity, raft.termAndVote, choice.chosen(), choice.others(), log);
    }

    /** The contents of {@code raft/}. */
    private record RaftDirScan(
            RaftDirStatus found, String problem, Optional<StoredIdentity> identity, Optional<TermAndVote> termAndVote) {
        static RaftDirScan of(Disk disk, DataDirectoryLayout directory) throws IOException {
            if (!disk.exists(directory.raft())) {
                return new RaftDirScan(RaftDirStatus.ABSENT, "no raft/", Optional.empty(), Optional.empty());
            }
            Optional<StoredIdentity> identity;
            try {
                identity = new IdentityFile(disk, directory.raft()).read();
            } catch (CorruptIdentityException e) {
                return corrupt(e.getMessage());
            }
            if (identity.isEmpty()) {
                return corrupt("raft/" + IdentityFile.FILE_NAME + " is missing");
            }
            TermReadResult reading = new JraftFileStore(disk, directory.raft()).readTermAndVote();
            if (reading instanceof TermReadResult.Whole whole) {
                return new RaftDirScan(RaftDirStatus.WHOLE, "", identity, Optional.of(whole.value()));
            }
            return corrupt(
                    reading instanceof TermReadResult.Damaged bad ? bad.reason() : "its term and vote are missing");
        }

        private static RaftDirScan corrupt(String problem) {
            return new RaftDirScan(RaftDirStatus.DAMAGED, problem, Optional.empty(), Optional.empty());
        }

        String text(Optional<RaftConfig> configured, IdentityChangeKind identityChange) {
            if (identity.isEmpty()) {
                return problem;
            }
            StoredIdentity stored = identity.get();
            String description = stored.nodeId() + " at " + stored.address() + " of cluster " + stored.clusterId()
                    + " epoch " + stored.epoch();
            if (identityChange == IdentityChangeKind.UNCHANGED) {
                return description;
            }
            RaftConfig raftConfig = configured.orElseThrow();
            return "this data directory is " + description + (stored.raftEnabled() ? "" : " (raft.enabled: false)")
                    + ", but the configuration says " + raftConfig.nodeId() + " at " + raftConfig.advertiseAddr()
                    + (raftConfig.enabled() ? "" : " (raft.enabled: false)");
        }
    }

    private static IdentityChangeKind identityChange(
            StoredIdentity stored,
            RaftConfig raftConfig,
            Optional<WalSummary> log,
            Optional<SnapshotManifest> manifest) {
        boolean same = stored.raftEnabled() == raftConfig.enabled()
                && stored.address().equals(raftConfig.advertiseAddr())
                && stored.nodeId().equals(raftConfig.nodeId());
        if (same || stored.fence() != null) {
            return IdentityChangeKind.UNCHANGED;
        }
        return StoredMembershipReader.isSoleVoter(stored, log, manifest)
                ? IdentityChangeKind.CHANGED_ALONE
                : IdentityChangeKind.CHANGED_AMONG_OTHERS;
    }

    private static WalFilesStatus wal(
            Optional<WalSummary> log, Optional<SnapshotManifest> manifest, Optional<StoredIdentity> member) {
        if (log.isEmpty()) {
            return WalFilesStatus.ABSENT;
        }
        WalContinuity walContinuity = manifest.map(log.get()::continuityWith)
                .orElseGet(() -> log.get().continuityWithoutSnapshot(member.map(StoredIdentity::clusterId)));
        return switch (walContinuity) {
            case CONTINUES -> WalFilesStatus.CONTIGUOUS;
            // A member's log may end before its own snapshot, because a committed entry need not have reached this disk
            // first.
            case BEHIND -> member.isPresent() ? WalFilesStatus.CONTIGUOUS : WalFilesStatus.NOT_CONTIGUOUS;
            case FOREIGN -> WalFilesStatus.FOREIGN;
            case DAMAGED -> WalFilesStatus.DAMAGED;
            case APART -> WalFilesStatus.NOT_CONTIGUOUS;
        };
    }
}
