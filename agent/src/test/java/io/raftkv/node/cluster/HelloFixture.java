package io.raftkv.node.cluster;

import io.raftkv.api.SupportedFormats;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.LoggedMembers;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.cluster.RecordedMatchIndex;
import io.raftkv.api.cluster.RecordedPeerState;
import io.raftkv.api.node.NodeDescription;
import io.raftkv.command.Command;
import io.raftkv.command.CommandCodec;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.LogPosition;
import io.raftkv.command.Mutation;
import io.raftkv.disk.SimulatedDisk;
import io.raftkv.node.bootstrap.AgentFormats;
import io.raftkv.node.bootstrap.FenceEvidence;
import io.raftkv.node.bootstrap.JoinOutcome;
import io.raftkv.node.bootstrap.PeerClient;
import io.raftkv.node.fencing.DivergenceDetector;
import io.raftkv.node.fencing.HelloVerifier;
import io.raftkv.node.fencing.LocalMembership;
import io.raftkv.node.fencing.MatchIndexCache;
import io.raftkv.node.fencing.NodeFencer;
import io.raftkv.node.fencing.PeerHelloCache;
import io.raftkv.node.member.HelloHandler;
import io.raftkv.node.member.MembershipReconciler;
import io.raftkv.node.member.MembershipService;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.RaftEngineStub;
import io.raftkv.statemachine.StoredValue;
import io.raftkv.wal.Wal;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntryType;
import io.raftkv.wal.WalListener;
import io.raftkv.wal.WalOptions;
import io.raftkv.wal.WalRecovery;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Wires the hello handling of {@code node1}, one of three members in epoch 1, to peers whose responses a test sets. */
public final class HelloFixture {
    static final UUID CLUSTER = UUID.fromString("00000000-0000-0000-0000-00000000c1a5");
    public static final NodeIdentity SELF = new NodeIdentity(
            "node1",
            new PeerAddress("node1", 7000),
            "http://node1:8080",
            CLUSTER,
            1,
            "i1",
            BootIdCodec.of(5, 1),
            "test");

    public final ServingGate gate = new ServingGate();
    public final MemberRecordCache directory = new MemberRecordCache();
    /** The errors with which the process would have exited. */
    public final List<Throwable> exits = new ArrayList<>();

    public final AtomicBoolean engineStopped = new AtomicBoolean();
    public final Map<String, PeerHello> responsesByUrl = new HashMap<>();
    /** The URLs to which {@link #client} has sent hellos. */
    public final List<String> asked = new ArrayList<>();

    public final List<PeerHello> requests = new ArrayList<>();
    public final PeerHelloCache peers = new PeerHelloCache(() -> 0);
    public final AtomicLong clockNanos = new AtomicLong();
    public final LocalMembership membership;
    public final NodeFencer fence;
    public final MembershipService service;
    public final HelloHandler handler;
    public final MatchIndexCache matchIndexes = new MatchIndexCache();
    public final Wal wal;

    /** The reasons for a fence or suspension that the node has persisted. */
    public List<FenceEvidence> stored = List.of();

    public boolean diskFails;
    public long appliedIndex;
    public Optional<PeerAddress> leader = Optional.empty();

    public HelloFixture() {
        this(false);
    }

    public HelloFixture(boolean acceptsPlaintext) {
        for (int i = 1; i <= 3; i++) {
            record("node" + i, "http://node" + i + ":8080", MemberIntent.VOTER);
        }
        wal = openWal();
        membership = new LocalMembership(SELF, directory, matchIndexes, wal, () -> new LogPosition(1, appliedIndex));
        fence = new NodeFencer(SELF, membership, gate, this::save, exits::add, Runnable::run);
        handler = new HelloHandler(
                SELF,
                new RunningEngine(),
                directory,
                () -> appliedIndex,
                gate,
                new DivergenceDetector("node1", Set::of, text -> {}, raised -> {}),
                matchIndexes,
                peers,
                membership::members,
                new MembershipReconciler(SELF, directory, null, null, null, null, () -> false),
                () -> null);
        HelloVerifier verifier = new HelloVerifier(
                SELF,
                acceptsPlaintext,
                directory,
                fence.evaluating(client()::hello),
                handler::localHello,
                handler::onResponse,
                clockNanos::get);
        service = new MembershipService(null, gate, null, null, null, null, null, null, handler, verifier, null, null);
    }

    public static Wal openWal() {
        try {
            SimulatedDisk disk = new SimulatedDisk(1);
            Path data = Path.of("/data");
            disk.createDirectories(data);
            return WalRecovery.open(disk, data, new WalOptions(1 << 16, CLUSTER, 1), WalListener.NONE, Runnable::run)
                    .wal();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void save(List<FenceEvidence> evidence) throws IOException {
        if (diskFails) {
            throw new IOException("Input/output error");
        }
        stored = evidence;
    }

    public HelloFixture withRunningEngine() {
        fence.attachEngine(new RunningEngine());
        return this;
    }

    public PeerClient client() {
        return new FakePeers();
    }

    /** Sends a hello, and returns the future with which the test responds later. */
    public CompletableFuture<PeerHello> sendHello(String host) {
        CompletableFuture<PeerHello> response = new CompletableFuture<>();
        fence.evaluating((url, request) -> response)
                .hello("http://" + host + ":8080", handler.localHello())
                .exceptionally(failure -> {
                    exits.add(failure);
                    return null;
                });
        return response;
    }

    /** Exchanges a hello with the agent at the responder's own address. */
    public void exchangeHello(HelloBuilder response) {
        sendHello(response.id).complete(response.hello());
    }

    /** Appends system changes to the WAL without applying them. */
    public void log(Mutation... changes) throws IOException {
        log(KeyNamespace.SYSTEM, changes);
    }

    public void log(KeyNamespace space, Mutation... changes) throws IOException {
        Command write = new Command.Write(space, List.of(), List.of(changes));
        wal.append(List.of(new WalEntry(
                1,
                wal.lastIndex() + 1,
                WalEntryType.DATA,
                5,
                CommandCodec.encode(new CommandGroup(5, List.of(write))))));
    }

    public static Mutation[] removal(String id) {
        return new Mutation[] {
            MemberRecordCache.put(new MemberTombstone(id, id + ":7000", "http://" + id + ":8080", "i-" + id, 0)),
            MemberRecordCache.delete(id)
        };
    }

    /** Applies a member record to the node's state. */
    public void record(String id, String http, MemberIntent intent) {
        apply(member(id, http, intent));
    }

    public static Mutation member(String id, String http, MemberIntent intent) {
        String instance = id.equals(SELF.nodeId()) ? SELF.instanceId() : "i-" + id;
        return MemberRecordCache.put(new MemberRecord(
                new NodeDescription(id, id + ":7000", http, instance, BootIdCodec.of(1, 0), "test", null), intent));
    }

    public void apply(Mutation... changes) {
        for (Mutation change : changes) {
            directory.onApplied(
                    change.key(), change instanceof Mutation.Put put ? new StoredValue(1, put.value()) : null);
        }
    }

    public static EngineStatus status(EngineRole role, Optional<PeerAddress> leader, long applied) {
        return new EngineStatus(role, leader, 3, applied, applied, applied, new Membership(List.of(), List.of()));
    }

    public static HelloBuilder from(String id) {
        return new HelloBuilder(id);
    }

    /** Builds a hello with defaults for the fields that a test does not set. */
    public static final class HelloBuilder {
        private final String id;
        private String cluster = CLUSTER.toString();
        private String http;
        private String instance;
        private long epoch = 1;
        private long bootId = BootIdCodec.of(1, 0);
        private String state = "Follower";
        private String leader;
        private long applied = 10;
        private String hash;
        private Long hashIndex;
        private RecordedPeerState you;
        private Long uptimeMillis;
        private Boolean confirmed;
        private LoggedMembers members;
        private SupportedFormats reads = AgentFormats.READABLE;

        private HelloBuilder(String id) {
            this.id = id;
            this.http = "http://" + id + ":8080";
            this.instance = "i-" + id;
        }

        public HelloBuilder ofCluster(String other) {
            cluster = other;
            return this;
        }

        public HelloBuilder http(String url) {
            http = url;
            return this;
        }

        /** Sets the instance ID of the sender's data directory. */
        public HelloBuilder instance(String other) {
            instance = other;
            return this;
        }

        public HelloBuilder epoch(long number) {
            epoch = number;
            return this;
        }

        public HelloBuilder bootId(long boot) {
            bootId = boot;
            return this;
        }

        public HelloBuilder uptime(Duration uptime) {
            uptimeMillis = uptime.toMillis();
            return this;
        }

        /** Announces the formats of release 1.5.0. */
        public HelloBuilder tooOld() {
            reads = new SupportedFormats(Map.of("command", 5, "snapshot", 5, "access", 2, "placement", 2), Map.of());
            return this;
        }

        public HelloBuilder leads() {
            state = "Leader";
            return this;
        }

        public HelloBuilder follows(String address) {
            leader = address;
            return this;
        }

        public HelloBuilder applied(long index) {
            applied = index;
            return this;
        }

        public HelloBuilder hash(long index, String hex) {
            hashIndex = index;
            hash = hex;
            return this;
        }

        /** Sets the sender's record of the requester: its instance ID, latest boot ID and whether it was removed. */
        public HelloBuilder recorded(String instanceId, Long boot, boolean removed) {
            you = new RecordedPeerState(instanceId, boot, removed, null);
            return this;
        }

        /** Reports that the requester's data directory is recorded as having stored the log up to this index. */
        public HelloBuilder reached(String instanceId, long index) {
            you = new RecordedPeerState(null, null, false, new RecordedMatchIndex(instanceId, index));
            return this;
        }

        /** Marks the record as read after a ReadIndex round. */
        public HelloBuilder confirmed() {
            confirmed = true;
            return this;
        }

        /** Sets the members according to the sender's log, which ends at the index. */
        public HelloBuilder members(long lastIndex, String... ids) {
            members = new LoggedMembers(
                    1,
                    lastIndex,
                    Stream.of(ids).collect(Collectors.toMap(each -> "http://" + each + ":8080", each -> each)));
            return this;
        }

        /** Adds a member at another node's former address to {@link #members}. */
        public HelloBuilder memberAt(String host, String member) {
            Map<String, String> idsByUrl = new HashMap<>(members.idsByUrl());
            idsByUrl.put("http://" + host + ":8080", member);
            members = new LoggedMembers(members.term(), members.index(), idsByUrl);
            return this;
        }

        public PeerHello hello() {
            return new PeerHello(
                    new NodeDescription(id, id + ":7000", http, instance, bootId, "test", reads),
                    cluster,
                    epoch,
                    state,
                    applied,
                    hash,
                    hashIndex,
                    true,
                    false,
                    false,
                    you,
                    leader,
                    null,
                    uptimeMillis,
                    confirmed,
                    members,
                    null,
                    null);
        }
    }

    private final class RunningEngine extends RaftEngineStub {
        @Override
        public EngineStatus status() {
            return HelloFixture.status(EngineRole.FOLLOWER, leader, appliedIndex);
        }

        @Override
        public void close() {
            engineStopped.set(true);
        }
    }

    private final class FakePeers implements PeerClient {
        @Override
        public CompletableFuture<PeerHello> hello(String baseUrl, PeerHello request) {
            asked.add(baseUrl);
            requests.add(request);
            PeerHello response = responsesByUrl.get(baseUrl);
            return response == null
                    ? CompletableFuture.failedFuture(new IOException("nobody at " + baseUrl))
                    : CompletableFuture.completedFuture(response);
        }

        @Override
        public CompletableFuture<JoinOutcome> join(String baseUrl, JoinRequest request) {
            throw new AssertionError("not expected");
        }
    }
}
