package io.raftkv.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import io.raftkv.command.StateHeader;
import io.raftkv.config.AgentConfig;
import io.raftkv.disk.SimulatedDisk;
import io.raftkv.disk.SimulatedDisk.Survival;
import io.raftkv.node.SteppedNode;
import io.raftkv.node.bootstrap.PreparedNode;
import io.raftkv.node.bootstrap.SnapshotPublisher;
import io.raftkv.node.bootstrap.StartRefusedException;
import io.raftkv.node.bootstrap.SteppedStart;
import io.raftkv.node.bootstrap.StoredIdentity;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.NotServingReason;
import io.raftkv.node.fencing.FenceLiftedException;
import io.raftkv.raft.EngineListener;
import io.raftkv.raft.LogCompactionPolicy;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.ReplicatedStateMachine;
import io.raftkv.raft.TermAndVote;
import io.raftkv.raft.TermReadResult;
import io.raftkv.raft.jraft.JraftFileStore;
import io.raftkv.raft.jraft.SteppedLog;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.wal.Wal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A simulated machine with one disk and at most one running agent process. */
final class Machine {
    private final String id;
    private final World world;
    private final SimulatedDisk disk;
    private final Path data;
    private final FencingOracle fencing;
    private boolean bootstrap;
    private long cutAt = Long.MAX_VALUE;
    private SteppedNode node;
    private IdealEngine engine;
    private EngineListener listener;
    private FileKeySpace keySpace;
    private Wal wal;
    private boolean knownStale;
    private int process;
    private boolean exited;
    private long checkedOperations;
    /** The cached term, or -1 until the current process has read the term from disk. */
    private long term = -1;

    Machine(String id, World world, long diskSeed) {
        this.id = id;
        this.world = world;
        this.disk = new SimulatedDisk(diskSeed);
        this.data = Path.of("/" + id);
        this.fencing = new FencingOracle(this, world);
    }

    String id() {
        return id;
    }

    SimulatedDisk disk() {
        return disk;
    }

    Path data() {
        return data;
    }

    FencingOracle fencing() {
        return fencing;
    }

    /** Returns a number that changes whenever a process ends. */
    int process() {
        return process;
    }

    boolean hasRunningEngine() {
        return engine != null && !engine.isClosed() && !isPowerCut();
    }

    boolean leads() {
        return hasRunningEngine() && engine.group().leader() == engine;
    }

    Optional<String> knownLeader() {
        return Optional.ofNullable(engine)
                .flatMap(running -> running.status().leader())
                .map(PeerAddress::toString);
    }

    long lastIndex() {
        return wal.lastIndex();
    }

    /** Returns whether this node has the entry that the group has committed at the index. */
    boolean holdsCommitted(IdealGroup group, long index) {
        return wal != null
                && (index < wal.firstIndex()
                        || wal.termAt(index) == group.oracle().termAt(index));
    }

    boolean hasAppliedJoin() {
        MemberRecordCache records = new MemberRecordCache();
        records.load(keySpace);
        String instanceId = storedIdentity().instanceId();
        return Stream.concat(
                        records.contents().members().values().stream()
                                .map(member -> member.value().instanceId()),
                        records.contents().tombstones().values().stream()
                                .map(tombstone -> tombstone.value().instanceId()))
                .anyMatch(instanceId::equals);
    }

    /** Reads the identity without counting as a disk operation, so that an oracle cannot trigger a power failure. */
    StoredIdentity storedIdentity() {
        try {
            JsonNode file = Json.mapper().readTree(disk.content(data.resolve("raft/identity")));
            return Json.mapper().treeToValue(file.required("identity"), StoredIdentity.class);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether the disk may have changed since the previous call. */
    boolean hasUsedDisk() {
        long before = checkedOperations;
        checkedOperations = disk.operations();
        return before != checkedOperations;
    }

    boolean hasExited() {
        return exited;
    }

    void restart() {
        world.recordEvent(id + " is restarted");
        kill();
        start();
    }

    PeerAddress address() {
        return new PeerAddress(id, 7000);
    }

    String url() {
        return "http://" + id + ":8080";
    }

    void bootstrap(boolean enabled) {
        bootstrap = enabled;
    }

    /** Returns whether the data directory is a stale copy for which other members have recorded a later boot. */
    boolean isKnownStale() {
        return knownStale;
    }

    void knownStale(boolean stale) {
        knownStale = stale;
    }

    boolean isUp() {
        return node != null;
    }

    SteppedNode node() {
        return node;
    }

    IdealEngine engine() {
        return engine;
    }

    FileKeySpace keySpace() {
        return keySpace;
    }

    boolean isPowerCut() {
        return disk.operations() >= cutAt;
    }

    /** Schedules a power failure after the given number of disk operations. */
    void cutPowerIn(int operations) {
        cutAt = disk.operations() + operations;
        disk.cutPowerAt(cutAt);
    }

    void cancelPowerCut() {
        cutAt = Long.MAX_VALUE;
        disk.cutPowerAt(cutAt);
    }

    private AgentConfig config() {
        Map<String, String> settings = new TreeMap<>(Map.of(
                "raft.node_id",
                id,
                "storage.data_dir",
                data.toString(),
                "raft.enabled",
                "true",
                "server.http_addr",
                "127.0.0.1:8080",
                "raft.raft_addr",
                "127.0.0.1:7000",
                "raft.advertise_addr",
                address().toString(),
                "raft.election_timeout",
                "100ms",
                "server.advertise_http",
                url(),
                "wal.compaction_margin",
                "5"));
        if (bootstrap) {
            settings.put("raft.bootstrap", "true");
        } else {
            settings.put("raft.join_addr", String.join(",", world.otherUrls(this)));
        }
        return SteppedStart.config(settings);
    }

    /** Runs the real startup sequence. The machine stays down if the node refuses to start or loses power. */
    void start() {
        AgentConfig config = config();
        try {
            disk.createDirectories(data);
            PreparedNode prepared = SteppedStart.prepare(config, disk, world.peerClient(this), world);
            fencing.onStart(prepared.identity());
            wal = prepared.wal().wal();
            keySpace = prepared.snapshot().isPresent()
                    ? FileKeySpace.of(
                            disk, SnapshotPublisher.source(prepared.snapshot().get()))
                    : FileKeySpace.empty(disk);
            node = new SteppedNode(
                    config,
                    prepared,
                    disk,
                    keySpace,
                    world.random().nextLong(),
                    world.peerClient(this),
                    (state, events) -> engine(prepared, state, events),
                    world::nowMillis,
                    this::fatal);
            world.recordEvent(id + " starts, epoch " + node.self().epoch() + (engine == null ? ", silent" : ""));
        } catch (StartRefusedException e) {
            world.recordEvent(id + " refuses to start");
            if (!isPowerCut()) {
                fencing.onPermanentFence("it refuses to start: " + e.reason());
            }
            endProcess();
            cancelPowerCut();
        } catch (IOException | RuntimeException e) {
            requirePowerCut(e);
            endProcess();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private IdealEngine engine(PreparedNode prepared, ReplicatedStateMachine state, EngineListener events) {
        SteppedLog log = new SteppedLog(
                prepared,
                new LogCompactionPolicy(true, 5),
                () -> state.newestSnapshot()
                        .map(snapshot -> snapshot.manifest().index())
                        .orElse(0L),
                this::fatal);
        IdealGroup group = world.groupOf(this, prepared, keySpace);
        listener = events;
        engine = new IdealEngine(this, group, prepared.self(), log, state, events);
        group.connect(engine);
        if (world.random().nextInt(3) == 0) {
            engine.cacheStatus();
        }
        if (fencing.isStale()) {
            engine.isolate();
        }
        if (prepared.identity().isFounder()) {
            group.commitBootstrapEntries(engine, prepared.identity().bootstrapIndex());
        }
        return engine;
    }

    /** A process may exit only after a power failure, or to restart its engine. */
    void fatal(Throwable cause) {
        if (cause instanceof FenceLiftedException) {
            exited = true;
        } else {
            requirePowerCut(cause);
        }
    }

    private void requirePowerCut(Throwable cause) {
        if (!isPowerCut()) {
            Violation violation = new Violation(id + " would exit: " + cause);
            violation.initCause(cause);
            throw violation;
        }
    }

    /** Kills the process. Unsynced writes survive in the page cache. */
    void kill() {
        endProcess();
        disk.kill();
        cutAt = Long.MAX_VALUE;
    }

    void crash(Survival survival) {
        endProcess();
        disk.crash(survival);
        cutAt = Long.MAX_VALUE;
    }

    private void endProcess() {
        IdealEngine stoppedEngine = engine;
        SteppedNode stoppedNode = node;
        engine = null;
        node = null;
        keySpace = null;
        term = -1;
        process++;
        exited = false;
        fencing.onProcessEnded();
        if (stoppedEngine != null) {
            stoppedEngine.group().disconnect(stoppedEngine);
            stoppedEngine.onLeadershipLost();
        }
        if (stoppedNode != null) {
            stoppedNode.stop();
        }
    }

    void closeLog(SteppedLog log) {
        try {
            log.wal().close();
        } catch (IOException e) {
            requirePowerCut(e);
        }
    }

    /** Returns this member's persisted term. */
    long term() {
        if (term < 0) {
            term = termOnDisk();
        }
        return term;
    }

    private long termOnDisk() {
        try {
            TermReadResult reading = new JraftFileStore(disk, data.resolve("raft")).readTermAndVote();
            if (reading instanceof TermReadResult.Whole whole) {
                return whole.value().term();
            }
            throw new Violation(id + " has lost its term: " + reading);
        } catch (IOException e) {
            requirePowerCut(e);
            return 0;
        }
    }

    /** Votes for the candidate, and returns whether the vote was synced to disk (Raft paper, section 5.1). */
    boolean vote(long newTerm, PeerAddress candidate) {
        for (NotServingReason reason :
                List.of(NotServingReason.SUPERSEDED, NotServingReason.REMOVED, NotServingReason.DISOWNED)) {
            if (node.gate().isClosed(reason)) {
                throw new Violation(id + " votes although it is fenced: " + reason);
            }
        }
        return persist(new TermAndVote(newTerm, Optional.of(candidate)));
    }

    boolean enterTerm(long newTerm) {
        return persist(TermAndVote.withoutVote(newTerm));
    }

    private boolean persist(TermAndVote value) {
        try {
            new JraftFileStore(disk, data.resolve("raft")).writeTermAndVote(value);
            term = value.term();
            return !isPowerCut();
        } catch (IOException e) {
            requirePowerCut(e);
            return false;
        }
    }

    /** Publishes a snapshot of this node's state. Entries may be applied while the snapshot is being created. */
    void publish() {
        keySpace.afterCopy(() -> engine.apply(world.random().nextInt(3)));
        try {
            engine.publish();
            engine.state().newestSnapshot().ifPresent(snapshot -> world.published(this, snapshot));
        } catch (IOException | RuntimeException e) {
            requirePowerCut(e);
        }
    }

    StateHeader headerOf(PublishedSnapshot published) throws IOException {
        StateHeader header =
                FileKeySpace.of(disk, SnapshotPublisher.source(published)).header();
        published.manifest().findMismatch(header).ifPresent(contradiction -> {
            throw new Violation(id + " published a snapshot whose manifest does not match its state: " + contradiction);
        });
        return header;
    }

    /** Sends the newest snapshot to a follower that needs entries which have been compacted. */
    void sendSnapshot(IdealEngine follower) {
        Optional<PublishedSnapshot> newest = engine.state().newestSnapshot();
        if (newest.isPresent()) {
            long index = newest.get().manifest().index();
            Path placed = data.resolve("raft/snapshot/snapshot_" + index);
            Path source = disk.exists(placed.resolve(SnapshotManifest.FILE_NAME))
                    ? placed
                    : newest.get().directory();
            follower.machine().receive(DirectoryImage.of(disk, source), index);
        }
    }

    private void receive(DirectoryImage snapshot, long index) {
        Path target = data.resolve("raft/snapshot/receiving");
        try {
            disk.deleteTree(target);
            snapshot.write(disk, target);
            long before = engine.state().header().applied().index();
            SnapshotManifest manifest = engine.state().install(target);
            if (manifest.index() > before) {
                engine.state().recordMembership(membership(manifest));
                listener.stateReplaced(manifest);
            }
            engine.onSnapshotInstalled(manifest.index());
            engine.group().oracle().checkState(id, engine.state().header());
            engine.log().truncatePrefix(index + 1);
            world.recordEvent(id + " receives snapshot " + index);
        } catch (IOException | RuntimeException e) {
            requirePowerCut(e);
        }
    }

    private static Membership membership(SnapshotManifest manifest) {
        List<PeerAddress> voters = manifest.members().stream()
                .filter(member -> member.suffrage().equals("Voter"))
                .map(member -> PeerAddress.parse(member.address()))
                .toList();
        List<PeerAddress> nonvoters = manifest.members().stream()
                .filter(member -> !member.suffrage().equals("Voter"))
                .map(member -> PeerAddress.parse(member.address()))
                .toList();
        return new Membership(voters, nonvoters);
    }
}
