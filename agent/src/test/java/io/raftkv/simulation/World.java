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

/** Machines, the groups among them, a clock that moves with every look at it, and one source of chance. */
final class World implements SteppedStart.World {
    private static final long BEGINNING_MILLIS = 1_800_000_000_000L;

    private final java.util.Random random;
    private final Trace trace = new Trace();
    private final List<Machine> machines = new ArrayList<>();
    private final Map<String, IdealGroup> groups = new LinkedHashMap<>();
    private final List<Backup> backups = new ArrayList<>();
    private final HelloNetwork network = new HelloNetwork(this);
    private long nowMillis = BEGINNING_MILLIS;

    /** A published snapshot that somebody copied away. */
    record Backup(DirectoryImage files, UUID clusterId, long index) {}

    World(long seed) {
        this(seed, List.of(1, 2, 3, 3, 4, 4, 5));
    }

    /** @param sizes the numbers of machines from which one is drawn */
    World(long seed, List<Integer> sizes) {
        Violation.forget();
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

    void say(String event) {
        trace.say(event);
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

    PeerClient contacts(Machine from) {
        return new Contacts(from);
    }

    long nowMillis() {
        return ++nowMillis;
    }

    void pass(long millis) {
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
                .filter(group -> group.leader() != null && group.counts(address))
                .map(group -> group.leader().machine().id())
                .findFirst();
    }

    Optional<Machine> any(Predicate<Machine> which) {
        List<Machine> fitting = machines.stream().filter(which).toList();
        return fitting.isEmpty() ? Optional.empty() : Optional.of(fitting.get(random.nextInt(fitting.size())));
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
            throw new Violation(machine.id() + " is in " + name + ", which nobody founded");
        }
        MemoryKeySpace beginning = state.instant();
        requireKnown(machine, identity, beginning.header());
        say(machine.id() + " founds " + name + " on " + beginning.header().applied());
        IdealGroup founded = new IdealGroup(name, identity.epoch(), prepared.self(), beginning, random, trace);
        groups.put(name, founded);
        return founded;
    }

    /** Checks that a new epoch begins with a state that this cluster once had. */
    private void requireKnown(Machine machine, StoredIdentity identity, StateHeader beginning) {
        List<IdealGroup> before = groups.values().stream()
                .filter(group -> group.name().startsWith(identity.clusterId().toString()))
                .toList();
        for (IdealGroup group : before) {
            long epoch = Long.parseLong(group.name().substring(group.name().indexOf('/') + 1));
            if (epoch >= identity.epoch() && !machine.isSpoiled()) {
                say(machine.id() + " founds below " + group.name());
            }
        }
        List<StateHeader> states = before.stream()
                .flatMap(group -> group.truth().headerAt(beginning.applied().index()).stream())
                .toList();
        boolean known = states.isEmpty()
                || states.stream().anyMatch(state -> state.hash().equals(beginning.hash()));
        if (!known) {
            throw new Violation(machine.id() + " founds on a state that its cluster never had: " + beginning);
        }
    }

    void published(Machine machine, PublishedSnapshot snapshot) {
        if (random.nextInt(3) == 0) {
            backups.add(new Backup(
                    DirectoryImage.of(machine.disk(), snapshot.directory()),
                    snapshot.manifest().clusterId(),
                    snapshot.manifest().index()));
        }
        say(machine.id() + " publishes " + snapshot.manifest().index());
    }

    /** Machines whose power failed in the last step go down, and every promise is checked. */
    void settle() {
        for (Machine machine : machines) {
            if (machine.isPowerCut()) {
                Survival survival = Survival.values()[random.nextInt(3)];
                say(machine.id() + " power cut " + survival);
                machine.crash(survival);
            }
            if (machine.hasExited()) {
                say(machine.id() + " exits to restart its engine");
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
        if (serves && machine.node().isSilenced()) {
            throw new Violation(machine.id() + " serves although it is fenced");
        }
        if (machine.isSpoiled()) {
            throw new Violation(machine.id() + " runs on an old copy that members know");
        }
        if (machine.node().sawDifferingReplica()) {
            throw new Violation(machine.id() + " saw a replica that differs, and none does");
        }
        if (machine.engine() != null) {
            StateHeader header = machine.keySpace().header();
            machine.engine().group().truth().checkState(machine.id(), header);
        }
    }

    /** Lets each group elect a leader if it has none, and runs the leaders' periodic tasks. */
    void electLeaders() {
        groups.values().forEach(IdealGroup::elect);
        runLeaderTasks();
    }

    void runLeaderTasks() {
        for (IdealGroup group : List.copyOf(groups.values())) {
            Optional.ofNullable(group.leader()).ifPresent(leader -> leader.serve(SteppedNode::carryOn));
        }
    }

    Optional<Machine> runningAt(String url) {
        return machines.stream()
                .filter(machine -> machine.url().equals(url) && machine.isUp() && !machine.isPowerCut())
                .findFirst();
    }

    private final class Contacts implements PeerClient {
        private final Machine from;

        Contacts(Machine from) {
            this.from = from;
        }

        @Override
        public CompletableFuture<PeerHello> hello(String baseUrl, PeerHello request) {
            return network.send(from, baseUrl, request);
        }

        @Override
        public CompletableFuture<JoinOutcome> join(String baseUrl, JoinRequest request) {
            Machine asked = runningAt(baseUrl).orElse(null);
            IdealEngine leader = asked == null || asked.engine() == null
                    ? null
                    : asked.engine().group().leader();
            if (leader == null) {
                return CompletableFuture.completedFuture(new JoinOutcome.Refused("nobody leads", false));
            }
            leader.group().truth().membership().onJoinRequested(request);
            return CompletableFuture.completedFuture(leader.serve(node -> node.join(request))
                    .<JoinOutcome>map(JoinOutcome.Accepted::new)
                    .orElse(new JoinOutcome.Refused("the leader has rejected the join", false)));
        }
    }
}
