package io.raftkv.node.bootstrap;

import io.raftkv.config.AgentConfig;
import io.raftkv.config.RaftConfig;
import io.raftkv.disk.Disk;
import io.raftkv.snapshot.SnapshotStore;
import io.raftkv.wal.WalCorruptException;
import io.raftkv.wal.WalListener;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The start of a node: looks at its data directory, decides what that means, and prepares what was decided. */
public final class NodeStartup {
    private static final Logger log = LoggerFactory.getLogger(NodeStartup.class);

    private NodeStartup() {}

    /**
     * Returns when an engine can be started. A joining node asks until it is accepted; a founder may wait for three
     * election timeouts; any other node does not wait for others.
     *
     * @param version of this program, for the members
     * @param waiting hears while this waits for others
     * @throws StartRefusedException if this node must not start; nothing was lost
     * @throws IOException if the disk fails
     * @throws InterruptedException if the process is to end while it waits to be accepted
     */
    public static PreparedNode prepare(
            AgentConfig config,
            Disk disk,
            PeerClient contacts,
            String version,
            WalListener walListener,
            StartupWaitListener waiting)
            throws StartRefusedException, IOException, InterruptedException {
        return prepare(
                new StartupContext(config, StartEnvironment.MACHINE, disk, contacts, version, walListener, waiting));
    }

    /** As above, in a world that the caller makes. */
    static PreparedNode prepare(StartupContext given) throws StartRefusedException, IOException, InterruptedException {
        DirectoryLock lock = given.environment().lock(given.directory().path());
        try {
            return prepare(given, lock);
        } catch (WalCorruptException e) {
            lock.close();
            throw new StartRefusedException(
                    "the log cannot be opened: " + e.getMessage(),
                    "in a cluster, " + ReplaceRemedy.of(given.config().raft().nodeId())
                            + ". If the node runs standalone, restore a backup");
        } catch (StartRefusedException | IOException | InterruptedException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    private static PreparedNode prepare(StartupContext given, DirectoryLock lock)
            throws StartRefusedException, IOException, InterruptedException {
        Disk disk = given.disk();
        DataDirectory directory = given.directory();
        SnapshotStore snapshots = new SnapshotStore(disk, directory.path());
        snapshots.removeLeftovers();
        disk.deleteTree(directory.raftInPreparation());
        DataDirectoryScan found = DataDirectoryScan.of(
                disk, directory, snapshots, Optional.of(given.config().raft()));
        if (found.identity().isPresent()) {
            found = found.with(
                    raisedBootCounter(disk, directory, found.identity().get()));
        }
        StartDecision decision = decide(given, found);
        log.info(
                "start decision={} snapshot={} text=\"{}\"",
                decision.getClass().getSimpleName(),
                found.snapshot()
                        .map(chosen -> chosen.directory().getFileName().toString())
                        .orElse("none"),
                decision.text());
        return decision.accept(new StartDecisionExecutor(given, lock, snapshots, found));
    }

    private static StartDecision decide(StartupContext given, DataDirectoryScan found)
            throws IOException, InterruptedException {
        RaftConfig raft = given.config().raft();
        StartSettings settings = new StartSettings(
                raft.enabled(), raft.bootstrap(), !raft.joinAddr().isEmpty());
        StartDecision alone = StartRules.decide(found.files(), settings, BootstrapCheckResult.nothing(), raft.nodeId());
        // A founder whose data was moved away, or that has started to join, is refused only if there is no living
        // cluster that it could join.
        boolean wantsToFound = raft.bootstrap() || !raft.enabled();
        boolean mayJoin = found.files().movedAway().isPresent() || found.files().halfJoined();
        if (!(alone instanceof StartDecision.Found) && !(wantsToFound && mayJoin)) {
            return alone;
        }
        if (BootstrapCheck.takesTime(given.config(), found)) {
            given.waiting()
                    .on(StartupWaitState.FOUNDING, "checking that no other cluster still counts this node as a member");
        }
        BootstrapCheckResult answers =
                given.environment().askBeforeFounding(given.config(), given.contacts(), given.version(), found);
        return StartRules.decide(found.files(), settings, answers, raft.nodeId());
    }

    /** Before anybody is asked, so that this directory remembers every start that members have heard of. */
    private static StoredIdentity raisedBootCounter(Disk disk, DataDirectory directory, StoredIdentity identity)
            throws IOException {
        StoredIdentity raised = identity.bootedOnceMore();
        new IdentityFile(disk, directory.raft()).write(raised);
        return raised;
    }
}
