package io.raftkv.node.bootstrap;

import io.raftkv.config.AgentConfig;
import io.raftkv.config.RaftConfig;
import io.raftkv.datadir.RevisionFloor;
import io.raftkv.disk.Disk;
import io.raftkv.disk.DiskFile;
import io.raftkv.node.bootstrap.StartDecision.Found;
import io.raftkv.node.bootstrap.StartDecision.Join;
import io.raftkv.node.bootstrap.StartDecision.Refound;
import io.raftkv.node.bootstrap.StartDecision.Refuse;
import io.raftkv.node.bootstrap.StartDecision.Resume;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.TermAndVote;
import io.raftkv.raft.jraft.JraftFileStore;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotCandidate;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.snapshot.SnapshotMember;
import io.raftkv.snapshot.SnapshotStore;
import io.raftkv.wal.RecoveredWal;
import io.raftkv.wal.WalListener;
import io.raftkv.wal.WalOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Executes a start decision. A crash at any point leads to either the same decision or a prepared node, because
 * {@code raft/} is renamed into place last.
 */
final class StartDecisionExecutor implements StartDecision.Visitor<PreparedNode> {
    private static final String VOTER = "Voter";

    private final AgentConfig config;
    private final StartEnvironment environment;
    private final Disk disk;
    private final DataDirectoryLayout directory;
    private final DirectoryLock lock;
    private final SnapshotStore snapshots;
    private final DataDirectoryScan found;
    private final ClusterJoiner joiner;
    private final ClusterInitializer initializer;
    private final StartupWaitListener waitListener;
    private final WalListener walListener;
    private final Quarantine quarantine;
    private final Instant now;

    StartDecisionExecutor(
            StartupContext context, DirectoryLock lock, SnapshotStore snapshots, DataDirectoryScan found) {
        this.config = context.config();
        this.environment = context.environment();
        this.disk = context.disk();
        this.directory = context.directory();
        this.lock = lock;
        this.snapshots = snapshots;
        this.found = found;
        this.joiner = new ClusterJoiner(context, found.formerCluster());
        this.initializer = new ClusterInitializer(context, found);
        this.waitListener = context.waiting();
        this.walListener = context.walListener();
        this.now = environment.now();
        this.quarantine = new Quarantine(disk, directory, now);
    }

    @Override
    public PreparedNode resume(Resume decision) throws IOException {
        // A complete raft/ means that the join is done. The instance ID must not be reused if the directory is
        // reinitialized.
        joiner.deleteInstanceIdFile();
        return prepareMember(found.identity().orElseThrow());
    }

    @Override
    public PreparedNode openNewEpoch(Refound decision) throws IOException {
        RaftConfig raft = config.raft();
        EpochTransition epochTransition =
                EpochTransition.of(found, raft.nodeId(), raft.advertiseAddr(), raft.enabled(), 0, now);
        epochTransition.write(disk, directory);
        return prepareMember(epochTransition.next());
    }

    @Override
    public PreparedNode bootstrap(Found decision) throws IOException {
        Optional<PublishedSnapshot> snapshot = found.snapshot();
        Optional<WalSummary> log = decision.log() == Found.WalAction.REPLAYED ? found.log() : Optional.empty();
        setAsideUnusedSnapshots("the cluster is bootstrapped from another snapshot");
        if (decision.log() == Found.WalAction.SET_ASIDE) {
            quarantine.move(directory.logFiles(disk), "the log does not continue the snapshot");
        }
        fsync(snapshot, log.isPresent() ? directory.logFiles(disk) : List.of());
        UUID clusterId = snapshot.map(chosen -> chosen.manifest().clusterId())
                .or(() -> log.flatMap(WalSummary::clusterId))
                .orElseGet(environment::newId);
        boolean hasExistingData = snapshot.isPresent() || log.isPresent();
        long epoch = hasExistingData
                ? EpochGenerator.next(found.highestEpoch(), now, RevisionFloor.read(disk, directory.path()))
                : EpochGenerator.FIRST;
        long snapshotIndex = snapshot.map(chosen -> chosen.manifest().index()).orElse(0L);
        long lastIndex = Math.max(snapshotIndex, log.map(WalSummary::lastIndex).orElse(0L));
        long term = Math.max(
                snapshot.map(chosen -> chosen.manifest().term()).orElse(0L),
                log.map(WalSummary::lastTerm).orElse(0L));

        StoredIdentity identity = newIdentity(
                environment.newId().toString(), clusterId, epoch, List.of(new BootstrapRecord(epoch, lastIndex)));
        RecoveredWal wal = openLog(identity, snapshotIndex);
        return commitRaftDir(identity, snapshot, wal, term);
    }

    /**
     * Fsyncs files that may have been copied in without a sync. The node depends on them once {@code raft/} exists, and
     * they may be the only remaining copy.
     */
    private void fsync(Optional<PublishedSnapshot> snapshot, List<Path> logFiles) throws IOException {
        List<Path> files = new ArrayList<>(logFiles);
        if (snapshot.isPresent()) {
            files.addAll(disk.list(snapshot.get().directory()));
            disk.syncDirectory(snapshot.get().directory());
        }
        for (Path file : files) {
            if (!disk.isDirectory(file)) {
                try (DiskFile opened = disk.openForReading(file)) {
                    opened.sync();
                }
            }
        }
    }

    @Override
    public PreparedNode join(Join decision) throws StartRefusedException, IOException, InterruptedException {
        Set<String> urls = new LinkedHashSet<>(config.raft().joinAddr());
        urls.addAll(BootstrapCheck.targets(config, found));
        if (config.raft().initialMembers().isSet()) {
            waitListener.onInitializable(initializer);
        }
        while (true) {
            Optional<AcceptedJoin> accepted = joiner.tryJoin(urls);
            if (accepted.isPresent()) {
                return completeJoin(accepted.get());
            }
            Optional<PreparedNode> initialized = initializer.awaitRequest(joiner.retryDelay(), this);
            if (initialized.isPresent()) {
                joiner.deleteInstanceIdFile();
                return initialized.get();
            }
        }
    }

    private PreparedNode completeJoin(AcceptedJoin acceptedJoin) throws IOException {
        quarantine.move(disk.list(directory.snapshots()), "this node joined as a new member");
        quarantine.move(directory.logFiles(disk), "this node joined as a new member");
        StoredIdentity identity = newIdentity(
                acceptedJoin.instanceId(),
                UUID.fromString(acceptedJoin.response().clusterId()),
                acceptedJoin.response().epoch(),
                List.of());
        RecoveredWal wal = openLog(identity, 0);
        PreparedNode prepared = commitRaftDir(identity, Optional.empty(), wal, 0);
        joiner.deleteInstanceIdFile();
        return prepared;
    }

    @Override
    public PreparedNode refuse(Refuse decision) throws StartRefusedException {
        throw new StartRefusedException(
                decision.cause(),
                decision.reason(),
                decision.remedy(),
                found.identity().map(StoredIdentity::nodeId).orElse(null));
    }

    private StoredIdentity newIdentity(String instanceId, UUID clusterId, long epoch, List<BootstrapRecord> foundings) {
        RaftConfig raft = config.raft();
        return StoredIdentity.initial(
                        raft.nodeId(), raft.advertiseAddr(), raft.enabled(), instanceId, clusterId, epoch, foundings)
                .withNextBoot();
    }

    private PreparedNode prepareMember(StoredIdentity identity) throws IOException {
        setAsideUnusedSnapshots("a member does not start from it; the cluster has the current data");
        JraftFileStore files = new JraftFileStore(disk, directory.raft());
        installSnapshot(files, identity, found.snapshot());
        RecoveredWal wal = openLog(
                identity,
                found.snapshot().map(chosen -> chosen.manifest().index()).orElse(0L));
        return prepared(identity, found.snapshot(), wal, StoredMemberUrlResolver.urls(config, found));
    }

    /** Builds {@code raft/} under a temporary name and renames it atomically. */
    private PreparedNode commitRaftDir(
            StoredIdentity identity, Optional<PublishedSnapshot> snapshot, RecoveredWal wal, long term)
            throws IOException {
        Path staging = directory.raftStaging();
        JraftFileStore files = new JraftFileStore(disk, staging);
        files.writeTermAndVote(TermAndVote.withoutVote(term));
        installSnapshot(files, identity, snapshot);
        new IdentityFile(disk, staging).write(identity);
        disk.rename(staging, directory.raft());
        disk.syncDirectory(directory.path());
        return prepared(identity, snapshot, wal, Set.of());
    }

    private PreparedNode prepared(
            StoredIdentity identity, Optional<PublishedSnapshot> snapshot, RecoveredWal wal, Set<String> membersOnDisk)
            throws IOException {
        // Mark the current snapshots as this node's own, so that the next start does not treat them as
        // operator-supplied.
        if (disk.exists(directory.snapshots())) {
            snapshots.markAllPublished();
        }
        List<PeerAddress> voters = identity.isFounder() ? List.of(PeerAddress.parse(identity.address())) : List.of();
        return new PreparedNode(
                lock,
                identity,
                new IdentityFile(disk, directory.raft()),
                snapshots,
                snapshot,
                wal,
                new Membership(voters, List.of()),
                membersOnDisk);
    }

    private static void installSnapshot(
            JraftFileStore files, StoredIdentity identity, Optional<PublishedSnapshot> snapshot) throws IOException {
        if (snapshot.isEmpty()) {
            files.clearSnapshot();
            return;
        }
        PublishedSnapshot chosen = snapshot.get();
        files.placeSnapshot(chosen.directory(), manifestForEpoch(chosen.manifest(), identity));
    }

    /** Adapts the manifest to this epoch, whose only member up to the bootstrap index is the bootstrap node. */
    private static SnapshotManifest manifestForEpoch(SnapshotManifest manifest, StoredIdentity identity) {
        boolean bootstrapNodeOnly = identity.isFounder() && manifest.index() <= identity.bootstrapIndex();
        List<SnapshotMember> members = bootstrapNodeOnly
                ? List.of(new SnapshotMember(identity.nodeId(), identity.address(), "", VOTER))
                : manifest.members();
        return manifest.withCluster(identity.clusterId(), identity.epoch(), members);
    }

    /** Opens the WAL so that its next entry follows both the snapshot and the existing log. */
    private RecoveredWal openLog(StoredIdentity identity, long snapshotIndex) throws IOException {
        WalOptions options = new WalOptions(config.wal().segmentSizeBytes(), identity.clusterId(), identity.epoch());
        RecoveredWal recovered = environment.openLog(disk, directory.path(), options, walListener);
        if (recovered.wal().lastIndex() < snapshotIndex) {
            recovered.wal().reset(snapshotIndex + 1);
            return new RecoveredWal(recovered.wal(), List.of(), recovered.tornBytes());
        }
        return recovered;
    }

    /** Sets aside unused snapshots, except a member's own older snapshots, which are retained deliberately. */
    private void setAsideUnusedSnapshots(String reason) throws IOException {
        boolean member = found.identity().isPresent();
        List<Path> paths = new ArrayList<>();
        for (SnapshotCandidate other : found.otherSnapshots()) {
            if (!member || other.broughtIn() || !other.isUsable()) {
                paths.add(other.directory());
            }
        }
        quarantine.move(paths, reason);
    }
}
