package io.raftkv.simulation;

import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.command.StateHeader;
import io.raftkv.config.AgentConfig;
import io.raftkv.disk.SimulatedDisk.Survival;
import io.raftkv.node.SteppedNode;
import io.raftkv.node.bootstrap.JoinOutcome;
import io.raftkv.node.bootstrap.PeerClient;
import io.raftkv.node.bootstrap.PreparedNode;
import io.raftkv.node.bootstrap.SteppedStart;
import io.raftkv.node.bootstrap.StoredIdentity;
import io.raftkv.raft.PeerAddress;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.statemachine.MemoryKeySpace;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Holds the simulated machines, their Raft groups, a clock that advances on every read, and the only random source. */
final class World implements SteppedStart.World {
    private static final long START_MILLIS = 1_800_000_000_000L;

    private final java.util.Random random;
    private final Trace trace = new Trace();
    private final List<Machine> machines = new ArrayList<>();
    private final Map<String, IdealGroup> groups = new LinkedHashMap<>();
    private final List<Backup> backups = new ArrayList<>();
    private final HelloNetwork network = new HelloNetwork(this);
    private long nowMillis = START_MILLIS;

    /** A copy of a published snapshot. */
    record Backup(DirectoryImage files, UUID clusterId, long index) {}

    World(long seed) {
        this(seed, List.of(1, 2, 3, 3, 4, 4, 5));
    }

    /** @param sizes the cluster sizes from which one is chosen at random */
    World(long seed, List<Integer> sizes) {
        Violation.reset();
        random = new java.util.Random(seed);
        int count = sizes.get(random.nextInt(sizes.size()));
        for (int i = 1; i <= count; i++) {
            machines.add(new Machine("n" + i, this, random.nextLong()));
        }
        machines.get(0).bootstrap(true);
    }

    java.util.Random random() {
        return random;
    }

    Trace trace() {
        return trace;
    }

    void recordEvent(String event) {
        trace.recordEvent(event);
    }

    List<Machine> machines() {
        return machines;
    }

    Collection<IdealGroup> groups() {
        return groups.values();
    }

    List<Backup> backups() {
        return backups;
    }

    HelloNetwork network() {
        return network;
    }

    PeerClient peerClient(Machine from) {
        return new SimulatedPeerClient(from);
    }

    long nowMillis() {
        return ++nowMillis;
    }

    void advanceClock(long millis) {
        nowMillis += millis;
    }

    @Override
    public Instant now() {
        return Instant.ofEpochMilli(nowMillis());
    }

    @Override
    public UUID newId() {
        return new UUID(random.nextLong(), random.nextLong());
    }

    @Override
    public Optional<String> caller(AgentConfig config) {
        PeerAddress address = PeerAddress.parse(config.raft().advertiseAddr());
        return groups.values().stream()
                .filter(group -> group.leader() != null && group.isMember(address))
                .map(group -> group.leader().machine().id())
                .findFirst();
    }

    /** Returns a random machine that meets the condition. */
    Optional<Machine> any(Predicate<Machine> condition) {
        List<Machine> matching = machines.stream().filter(condition).toList();
        return matching.isEmpty() ? Optional.empty() : Optional.of(matching.get(random.nextInt(matching.size())));
    }

    List<String> otherUrls(Machine machine) {
        return machines.stream()
                .filter(other -> other != machine)
                .map(Machine::url)
                .toList();
    }

    Optional<IdealGroup> groupOf(StoredIdentity identity) {
        return Optional.ofNullable(groups.get(identity.clusterId() + "/" + identity.epoch()));
    }

    /** Returns a starting node's group, which is new if the node bootstraps an epoch. */
    IdealGroup groupOf(Machine machine, PreparedNode prepared, FileKeySpace state) {
        StoredIdentity identity = prepared.identity();
        String name = identity.clusterId() + "/" + identity.epoch();
        IdealGroup known = groups.get(name);
        if (known != null) {
            return known;
        }
        if (!identity.isFounder()) {
            throw new Violation(machine.id() + " is in " + name + ", which no node has bootstrapped");
        }
        MemoryKeySpace initialState = state.copyState();
        requireKnownState(machine, identity, initialState.header());
        recordEvent(machine.id() + " bootstraps " + name + " on "
                + initialState.header().applied());
        IdealGroup bootstrapped = new IdealGroup(name, identity.epoch(), prepared.self(), initialState, random, trace);
        groups.put(name, bootstrapped);
        return bootstrapped;
    }

    /** Checks that a new epoch starts from a state that this cluster once had. */
    private void requireKnownState(Machine machine, StoredIdentity identity, StateHeader initialState) {
        List<IdealGroup> before = groups.values().stream()
                .filter(group -> group.name().startsWith(identity.clusterId().toString()))
                .toList();
        for (IdealGroup group : before) {
            long epoch = Long.parseLong(group.name().substring(group.name().indexOf('/') + 1));
            if (epoch >= identity.epoch() && !machine.isKnownStale()) {
                recordEvent(machine.id() + " bootstraps an epoch that is not above " + group.name());
            }
        }
        List<StateHeader> states = before.stream()
                .flatMap(group -> group.oracle().headerAt(initialState.applied().index()).stream())
                .toList();
        boolean known = states.isEmpty()
                || states.stream().anyMatch(state -> state.hash().equals(initialState.hash()));
        if (!known) {
            throw new Violation(machine.id() + " bootstraps from a state that its cluster never had: " + initialState);
        }
    }

    void published(Machine machine, PublishedSnapshot snapshot) {
        if (random.nextInt(3) == 0) {
            backups.add(new Backup(
                    DirectoryImage.of(machine.disk(), snapshot.directory()),
                    snapshot.manifest().clusterId(),
                    snapshot.manifest().index()));
        }
        recordEvent(machine.id() + " publishes " + snapshot.manifest().index());
    }

    /** Stops the machines that lost power or exited in the last step, and checks all invariants. */
    void settle() {
        for (Machine machine : machines) {
            if (machine.isPowerCut()) {
                Survival survival = Survival.values()[random.nextInt(3)];
                recordEvent(machine.id() + " power cut " + survival);
                machine.crash(survival);
            }
            if (machine.hasExited()) {
                recordEvent(machine.id() + " exits to restart its engine");
                machine.kill();
            }
            machine.fencing().check();
            if (machine.isUp()) {
                check(machine);
            }
        }
        Violation.rethrow();
    }

    private static void check(Machine machine) {
        boolean serves = machine.node().gate().rejection().isEmpty();
        if (serves && machine.node().isFenced()) {
            throw new Violation(machine.id() + " serves although it is fenced");
        }
        if (machine.isKnownStale()) {
            throw new Violation(machine.id() + " runs on a data directory that members know to be stale");
        }
        if (machine.node().sawDifferingReplica()) {
            throw new Violation(machine.id() + " reported a divergence, but no replica has diverged");
        }
        if (machine.engine() != null) {
            StateHeader header = machine.keySpace().header();
            machine.engine().group().oracle().checkState(machine.id(), header);
        }
    }

    /** Lets each group elect a leader if it has none, and runs the leaders' periodic tasks. */
    void electLeaders() {
        groups.values().forEach(IdealGroup::elect);
        runLeaderTasks();
    }

    void runLeaderTasks() {
        for (IdealGroup group : List.copyOf(groups.values())) {
            Optional.ofNullable(group.leader()).ifPresent(leader -> leader.serve(SteppedNode::reconcile));
        }
    }

    Optional<Machine> runningAt(String url) {
        return machines.stream()
                .filter(machine -> machine.url().equals(url) && machine.isUp() && !machine.isPowerCut())
                .findFirst();
    }

    private final class SimulatedPeerClient implements PeerClient {
        private final Machine from;

        SimulatedPeerClient(Machine from) {
            this.from = from;
        }

        @Override
        public CompletableFuture<PeerHello> hello(String baseUrl, PeerHello request) {
            return network.send(from, baseUrl, request);
        }

        @Override
        public CompletableFuture<JoinOutcome> join(String baseUrl, JoinRequest request) {
            Machine contacted = runningAt(baseUrl).orElse(null);
            IdealEngine leader = contacted == null || contacted.engine() == null
                    ? null
                    : contacted.engine().group().leader();
            if (leader == null) {
                return CompletableFuture.completedFuture(
                        new JoinOutcome.Refused("nobody leads", Optional.empty(), false));
            }
            leader.group().oracle().membership().onJoinRequested(request);
            return CompletableFuture.completedFuture(leader.serve(node -> node.join(request))
                    .<JoinOutcome>map(JoinOutcome.Accepted::new)
                    .orElse(new JoinOutcome.Refused("the leader has rejected the join", Optional.empty(), false)));
        }
    }
}
