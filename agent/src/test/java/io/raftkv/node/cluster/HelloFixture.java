package io.raftkv.node.cluster;

import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.cluster.RecordedMatchIndex;
import io.raftkv.api.cluster.RecordedPeerState;
import io.raftkv.api.node.NodeDescription;
import io.raftkv.command.Mutation;
import io.raftkv.node.bootstrap.FenceReason;
import io.raftkv.node.bootstrap.FenceStore;
import io.raftkv.node.bootstrap.HigherEpochMember;
import io.raftkv.node.bootstrap.JoinOutcome;
import io.raftkv.node.bootstrap.PeerClient;
import io.raftkv.node.fencing.DivergenceDetector;
import io.raftkv.node.fencing.HelloVerifier;
import io.raftkv.node.fencing.MatchIndexCache;
import io.raftkv.node.fencing.NodeFencer;
import io.raftkv.node.fencing.PeerHelloCache;
import io.raftkv.node.fencing.StoppedEngine;
import io.raftkv.node.member.HelloHandler;
import io.raftkv.node.member.MembershipReconciler;
import io.raftkv.node.member.MembershipService;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.RaftEngineStub;
import io.raftkv.statemachine.StoredValue;
import java.io.IOException;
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

/** {@code node1} of three members in epoch 1, with the parts that hear other agents, and a world that answers it. */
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
    public final Remembered memory = new Remembered();
    public final List<FenceReason> remembered = memory.fences;
    public final AtomicBoolean engineStopped = new AtomicBoolean();
    public final Map<String, PeerHello> world = new HashMap<>();
    public final List<String> asked = new ArrayList<>();
    public final PeerHelloCache peers = new PeerHelloCache(() -> 0);
    public final AtomicLong clockNanos = new AtomicLong();
    public final NodeFencer fence;
    public final MembershipService service;
    public final HelloHandler introductions;
    EngineStatus status = status(EngineRole.FOLLOWER, Optional.empty(), 10);

    public HelloFixture() {
        this(false);
    }

    public HelloFixture(boolean takesPlain) {
        for (int i = 1; i <= 3; i++) {
            record("node" + i, "http://node" + i + ":8080", MemberIntent.VOTER);
        }
        StoppedEngine none = new StoppedEngine(10, 10);
        fence = new NodeFencer(SELF, none, gate, () -> true, memory, failure -> {
            throw new AssertionError(failure);
        });
        fence.attachEngine(new RunningEngine());
        introductions = new HelloHandler(
                SELF,
                new RunningEngine(),
                directory,
                () -> status.appliedIndex(),
                gate,
                new DivergenceDetector("node1", Set::of, text -> {}, raised -> {}),
                new MatchIndexCache(),
                peers,
                fence,
                new MembershipReconciler(SELF, directory, null, null, null, null, () -> false),
                () -> null);
        HelloVerifier askingBack = new HelloVerifier(
                SELF,
                takesPlain,
                directory,
                new World(),
                introductions::localHello,
                introductions::onResponse,
                clockNanos::get);
        service = new MembershipService(
                null, gate, null, null, null, null, null, null, introductions, askingBack, null, null);
    }

    /** What outlives the process. */
    public static class Remembered implements FenceStore {
        final List<FenceReason> fences = new ArrayList<>();
        public List<HigherEpochMember> ahead = List.of();

        @Override
        public void saveFence(FenceReason kind, long byEpoch, String toldBy) {
            fences.add(kind);
        }

        @Override
        public void saveSuspension(List<HigherEpochMember> members) throws IOException {
            ahead = members;
        }
    }

    public void record(String id, String http, MemberIntent intent) {
        MemberRecord record = new MemberRecord(
                new NodeDescription(id, id + ":7000", http, "i-" + id, BootIdCodec.of(1, 0), "test", null), intent);
        Mutation.Put put = (Mutation.Put) MemberRecordCache.put(record);
        directory.onApplied(put.key(), new StoredValue(1, put.value()));
    }

    /** As the cluster records that a member was removed. */
    public void remove(String id) {
        directory.onApplied(MemberRecordCache.memberKey(id), null);
        Mutation.Put put =
                (Mutation.Put) MemberRecordCache.put(new MemberTombstone(id, id + ":7000", null, "i-" + id, 0));
        directory.onApplied(put.key(), new StoredValue(2, put.value()));
    }

    public static EngineStatus status(EngineRole role, Optional<PeerAddress> leader, long applied) {
        return new EngineStatus(role, leader, 3, applied, applied, applied, new Membership(List.of(), List.of()));
    }

    public static Greeting from(String id) {
        return new Greeting(id);
    }

    /** A hello that is built by saying only what matters. */
    public static final class Greeting {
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

        private Greeting(String id) {
            this.id = id;
            this.http = "http://" + id + ":8080";
            this.instance = "i-" + id;
        }

        public Greeting ofCluster(String other) {
            cluster = other;
            return this;
        }

        public Greeting http(String url) {
            http = url;
            return this;
        }

        /** Of its data directory. */
        public Greeting instance(String other) {
            instance = other;
            return this;
        }

        public Greeting epoch(long number) {
            epoch = number;
            return this;
        }

        public Greeting bootId(long boot) {
            bootId = boot;
            return this;
        }

        public Greeting leads() {
            state = "Leader";
            return this;
        }

        public Greeting follows(String address) {
            leader = address;
            return this;
        }

        public Greeting applied(long index) {
            applied = index;
            return this;
        }

        public Greeting hash(long index, String hex) {
            hashIndex = index;
            hash = hex;
            return this;
        }

        public Greeting recorded(String instanceId, Long boot, boolean removed) {
            you = new RecordedPeerState(instanceId, boot, removed, null);
            return this;
        }

        /** The log of the asking node's directory has held this entry. */
        public Greeting reached(String instanceId, long index) {
            you = new RecordedPeerState(null, null, false, new RecordedMatchIndex(instanceId, index));
            return this;
        }

        public PeerHello hello() {
            return new PeerHello(
                    new NodeDescription(id, id + ":7000", http, instance, bootId, "test", null),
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
                    null);
        }
    }

    private final class RunningEngine extends RaftEngineStub {
        @Override
        public EngineStatus status() {
            return status;
        }

        @Override
        public void close() {
            engineStopped.set(true);
        }
    }

    private final class World implements PeerClient {
        @Override
        public CompletableFuture<PeerHello> hello(String baseUrl, PeerHello mine) {
            asked.add(baseUrl);
            PeerHello response = world.get(baseUrl);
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
