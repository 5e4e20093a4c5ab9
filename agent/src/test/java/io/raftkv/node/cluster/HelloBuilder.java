package io.raftkv.node.cluster;

import io.raftkv.api.cluster.LoggedMembers;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.cluster.RecordedMatchIndex;
import io.raftkv.api.cluster.RecordedPeerState;
import io.raftkv.api.node.NodeDescription;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds a hello with defaults for the fields that a test does not set. */
public final class HelloBuilder {
    final String id;
    private String cluster = HelloFixture.CLUSTER.toString();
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

    HelloBuilder(String id) {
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

    public HelloBuilder members(long lastIndex, String... ids) {
        members = new LoggedMembers(
                1,
                lastIndex,
                Stream.of(ids).collect(Collectors.toMap(each -> "http://" + each + ":8080", each -> each)));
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
                uptimeMillis,
                confirmed,
                members,
                null);
    }
}
