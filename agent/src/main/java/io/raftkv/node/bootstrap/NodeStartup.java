package io.raftkv.node.bootstrap;

import io.raftkv.api.StopCause;
import io.raftkv.config.AgentConfig;
import io.raftkv.config.RaftConfig;
import io.raftkv.disk.Disk;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotStore;
import io.raftkv.wal.WalCorruptException;
import io.raftkv.wal.WalListener;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares a node for startup: scans its data directory, applies the start rules, and executes the resulting decision.
 */
public final class NodeStartup {
    private static final Logger LOG = LoggerFactory.getLogger(NodeStartup.class);

    private NodeStartup() {}

    /**
     * Blocks until an engine can be started. A joining node retries until it is accepted, and a bootstrap node may wait
     * three election timeouts. Other nodes do not wait for peers.
     *
     * @param version this agent's version, which is reported to members
     * @param startupWaitListener notified while startup waits for peers
     * @throws StartRefusedException if this node must not start; no data was lost
     * @throws IOException if the disk fails
     * @throws InterruptedException if the process is stopped while waiting to be accepted
     */
    public static PreparedNode prepare(
            AgentConfig config,
            Disk disk,
            PeerClient contacts,
            String version,
            WalListener walListener,
            StartupWaitListener startupWaitListener)
            throws StartRefusedException, IOException, InterruptedException {
        return prepare(new StartupContext(
                config, StartEnvironment.SYSTEM, disk, contacts, version, walListener, startupWaitListener));
    }

    /** Prepares the node in a caller-supplied environment. */
    static PreparedNode prepare(StartupContext context)
            throws StartRefusedException, IOException, InterruptedException {
        DirectoryLock lock = context.environment().lock(context.directory().path());
        try {
            return prepare(context, lock);
        } catch (WalCorruptException e) {
            lock.close();
            throw new StartRefusedException(
                    StopCause.DATA_UNUSABLE,
                    "the log cannot be opened: " + e.getMessage(),
                    "in a cluster, " + ReplaceRemedy.of(context.config().raft().nodeId())
                            + ". If the node runs standalone, restore a backup");
        } catch (StartRefusedException | IOException | InterruptedException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    private static PreparedNode prepare(StartupContext context, DirectoryLock lock)
            throws StartRefusedException, IOException, InterruptedException {
        Disk disk = context.disk();
        DataDirectoryLayout directory = context.directory();
        SnapshotStore snapshots = new SnapshotStore(disk, directory.path());
        snapshots.removeLeftovers();
        disk.deleteTree(directory.raftStaging());
        DataDirectoryScan scan = DataDirectoryScan.of(
                disk, directory, snapshots, Optional.of(context.config().raft()));
        if (scan.identity().isPresent()) {
            requireReachable(context.config(), scan);
            scan = scan.withIdentity(
                    incrementBootCounter(disk, directory, scan.identity().get()));
        }
        StartDecision decision = decide(context, scan);
        LOG.info(
                "start decision={} snapshot={} text=\"{}\"",
                decision.getClass().getSimpleName(),
                scan.snapshot()
                        .map(chosen -> chosen.directory().getFileName().toString())
                        .orElse("none"),
                decision.text());
        return decision.accept(new StartDecisionExecutor(context, lock, snapshots, scan));
    }

    /** The configuration of a bootstrap node may name no peers, so only its data shows that it has any. */
    private static void requireReachable(AgentConfig config, DataDirectoryScan scan) throws StartRefusedException {
        if (config.isUnreachableForPeers()
                && !StoredMembershipReader.isSoleMember(
                        scan.identity().orElseThrow(),
                        scan.log(),
                        scan.snapshot().map(PublishedSnapshot::manifest))) {
            throw new StartRefusedException(
                    StopCause.BAD_CONFIG,
                    "the other members could not connect: " + config.loopback().reason(),
                    config.loopback().remedy());
        }
    }

    private static StartDecision decide(StartupContext context, DataDirectoryScan scan)
            throws IOException, InterruptedException {
        RaftConfig raft = context.config().raft();
        boolean hasInitialMembers = raft.initialMembers().isSet();
        // A restore over SSH sets raft.bootstrap, which must not create an empty cluster after a later disk loss.
        boolean bootstrap = raft.bootstrap() && !(hasInitialMembers && scan.isEmpty());
        StartSettings settings = new StartSettings(
                raft.enabled(), bootstrap, hasInitialMembers || !raft.joinAddr().isEmpty());
        StartDecision localDecision =
                StartRules.decide(scan.files(), settings, BootstrapCheckResult.none(), raft.nodeId());
        // A bootstrap node whose data was set aside, or that has started to join, fails only if there is no live
        // cluster to join.
        boolean wantsToBootstrap = bootstrap || !raft.enabled();
        boolean mayJoin = scan.files().movedAway().isPresent() || scan.files().halfJoined();
        boolean opensEpoch =
                localDecision instanceof StartDecision.Found || localDecision instanceof StartDecision.Refound;
        if (!opensEpoch && !(wantsToBootstrap && mayJoin)) {
            return localDecision;
        }
        if (BootstrapCheck.isNeeded(context.config(), scan)) {
            context.waiting()
                    .onWaiting(
                            StartupWaitState.FOUNDING,
                            "checking that no other cluster still counts this node as a member");
        }
        BootstrapCheckResult checkResult = context.environment()
                .checkBeforeBootstrap(context.config(), context.contacts(), context.version(), scan);
        return StartRules.decide(scan.files(), settings, checkResult, raft.nodeId());
    }

    /**
     * Persists the incremented boot counter before any peer is contacted, so that the directory records every start
     * that members have seen.
     */
    private static StoredIdentity incrementBootCounter(
            Disk disk, DataDirectoryLayout directory, StoredIdentity identity) throws IOException {
        StoredIdentity updated = identity.withNextBoot();
        new IdentityFile(disk, directory.raft()).write(updated);
        return updated;
    }
}
