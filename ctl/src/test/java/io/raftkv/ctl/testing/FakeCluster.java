package io.raftkv.ctl.testing;

import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.RemovedNode;
import io.raftkv.command.Bytes;
import io.raftkv.command.FormatVersions;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.base.client.StoredEntry;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Fake agents that implement the HTTP API on one shared map. Tests inject failures on individual agents. */
public final class FakeCluster implements Closeable {
    private static final int STEPS_TO_CATCH_UP = 2;

    final String clusterId;
    final NavigableMap<Bytes, StoredEntry> data = new ConcurrentSkipListMap<>();
    final List<FakeAgent> members = new CopyOnWriteArrayList<>();
    final FakeLease lease = new FakeLease();
    final FakeRecords records = new FakeRecords();
    final FakeTokenStore tokens = new FakeTokenStore();
    final List<RemovedNode> removed = new CopyOnWriteArrayList<>();
    final List<FakeAgent> all = new ArrayList<>();
    volatile String leader;
    volatile long term = 42;

    volatile int commandFormat = 1;

    volatile boolean revisionsEnabled;
    long revision;
    private volatile FakeAgent joining;
    private boolean joinsAsNonvoter;
    private int joinSteps;

    private FakeCluster(String clusterId) {
        this.clusterId = clusterId;
    }

    /** Creates a cluster of the members {@code node1} to {@code node<size>}, with {@code node1} as the leader. */
    public static FakeCluster of(int size) throws IOException {
        FakeCluster cluster = new FakeCluster("7f3a0000-0000-4000-8000-000000000001");
        for (int i = 1; i <= size; i++) {
            cluster.members.add(cluster.agent("node" + i));
        }
        cluster.leader = "node1";
        return cluster;
    }

    public static FakeCluster withId(UUID id) throws IOException {
        FakeCluster cluster = new FakeCluster(id.toString());
        cluster.members.add(cluster.agent("node1"));
        cluster.leader = "node1";
        return cluster;
    }

    void join(JoinRequest request) throws IOException {
        FakeAgent agent = agent(request.nodeId());
        agent.nonvoter();
        agent.applied(0);
        joining = agent;
        joinsAsNonvoter = Boolean.TRUE.equals(request.nonvoter());
        members.add(agent);
    }

    /**
     * Advances a joining member on each member listing. The member catches up on the second listing, and becomes a
     * voter on the third unless it joined as a nonvoter.
     */
    synchronized void catchUpByOneStep() {
        FakeAgent agent = joining;
        if (agent == null) {
            return;
        }
        if (++joinSteps == STEPS_TO_CATCH_UP) {
            agent.applied(1000);
        } else if (joinSteps > STEPS_TO_CATCH_UP) {
            if (!joinsAsNonvoter) {
                agent.voter();
            }
            joining = null;
        }
    }

    private FakeAgent agent(String id) throws IOException {
        FakeAgent agent = new FakeAgent(this, id);
        all.add(agent);
        return agent;
    }

    public FakeAgent node(int number) {
        return all.get(number - 1);
    }

    public String clusterId() {
        return clusterId;
    }

    public String endpoints() {
        return String.join(",", all.stream().map(FakeAgent::url).toList());
    }

    public FakeRecords records() {
        return records;
    }

    public FakeTokenStore tokens() {
        return tokens;
    }

    public FakeLease lease() {
        return lease;
    }

    public void leader(String id) {
        leader = id;
    }

    public String value(String key) {
        StoredEntry entry = data.get(Bytes.utf8(key));
        return entry == null ? null : new String(entry.value(), java.nio.charset.StandardCharsets.UTF_8);
    }

    public int keyCount() {
        return data.size();
    }

    public KeyTtl life(String key) {
        return data.get(Bytes.utf8(key)).life();
    }

    public long put(Bytes key, byte[] value) {
        return put(key, value, KeyTtl.PERMANENT);
    }

    public long put(Bytes key, byte[] value, KeyTtl life) {
        return put(key, value, life, 0);
    }

    public long flags(String key) {
        return data.get(Bytes.utf8(key)).flags();
    }

    public boolean hasRevisionHistory() {
        return revisionsEnabled;
    }

    public void enableConsul() {
        commandFormat = FormatVersions.CONSUL;
    }

    /** Stores a key and returns its revision. The TTL never counts down. */
    public synchronized long put(Bytes key, byte[] value, KeyTtl life, long flags) {
        revision++;
        data.put(key, new StoredEntry(value, revision, life, flags));
        return revision;
    }

    @Override
    public void close() {
        all.forEach(FakeAgent::stop);
    }
}
