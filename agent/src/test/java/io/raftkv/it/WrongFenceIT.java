package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.AgentExitCode;
import io.raftkv.api.cluster.PlacementRecords;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.disk.DiskProbe;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Checks that a member with intact data is not fenced (stopped from serving and voting), or can serve again without
 * losing a write. A "copy" is a standalone agent that was started from the cluster's snapshots. It has the same cluster
 * ID and a higher epoch, so the members can mistake it for a restored cluster.
 */
final class WrongFenceIT {
    private static final Duration SOON = Duration.ofSeconds(90);

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldIgnoreACopyAtARemovedAddressAndRecoverFromACopyAtAMembersAddress() throws IOException {
        List<TestNode> nodes = cluster.voters(4);
        List<TestNode> voters = nodes.subList(0, 3);
        Path backup = snapshotAll();
        send("POST", "/cluster/remove", "{\"node_id\": \"node4\"}");
        replaceWithStandaloneCopy(nodes.get(3), backup);
        assertThat(nodes.get(0).put("later", "1").status()).isEqualTo(201);

        voters.forEach(TestNode::kill9);
        voters.forEach(TestNode::launch);
        for (TestNode voter : voters) {
            assertThat(voter.awaitStarted().getServed("/keys/later").text()).isEqualTo("1");
        }

        assertSuspendedVoterDoesNotLead(nodes.get(0), nodes.get(1), nodes.get(2), backup);

        cluster.alive().forEach(TestNode::kill9);
        TestNode copy = replaceWithStandaloneCopy(nodes.get(2), backup);
        TestNode survivor = nodes.get(0).start();
        assertThat(survivor.get("/keys/later").code()).isEqualTo("SUPERSEDED");

        JsonNode abandoned = copy.json("/version");
        copy.kill9();
        survivor.terminate();
        TestNode.Offline recovery = survivor.offline(
                "recover",
                "--accept-data-loss=" + abandoned.path("cluster_id").asText(),
                "--abandon-epoch=" + abandoned.path("epoch").asText());
        assertThat(recovery.exitCode()).as(recovery.text()).isZero();
        assertThat(survivor.start().getServed("/keys/later").text()).isEqualTo("1");
    }

    /** The suspended voter has the longer log of the two that remain, so it must win the election. */
    private void assertSuspendedVoterDoesNotLead(TestNode serving, TestNode suspended, TestNode lost, Path backup)
            throws IOException {
        send("PUT", "/admin/records?name=" + PlacementRecords.ZONE + suspended.id(), "{\"zone\": \"b\"}");
        send("PUT", "/admin/records?name=" + PlacementRecords.SWAP_AFTER, "{\"ms\": 1000}");
        serving.kill9();
        Await.that("a write commits", SOON, () -> suspended.put("missed", "1").status() / 100 == 2);
        replaceWithStandaloneCopy(lost.set("raft.node_id", "stray"), backup);
        suspended.await(
                "is suspended", SOON, () -> suspended.get("/health").text().contains("SUSPENDED"));
        lost.kill9().set("raft.node_id", lost.id());

        serving.start();
        send("PUT", "/admin/records?name=" + PlacementRecords.LEADER_ZONE, "{\"zone\": \"b\"}");

        Await.that(
                "the leader stays outside the preferred zone",
                SOON,
                () -> serving.json("/cluster/nodes")
                        .at("/placement/next/reason")
                        .asText()
                        .equals("NO_READY_VOTER"));
        assertThat(serving.put("despite", "1").status()).isEqualTo(201);
        assertThat(suspended.logText()).containsOnlyOnce("leadership transferred because this node is suspended");
    }

    @Test
    @Tag("release-processes")
    void shouldExitForARestartWhenAPeerRefutesItsFence() throws IOException {
        TestNode lagging = fenceByMissedRemoval();

        cluster.node("node1").resume();
        cluster.node("node2").resume();

        // This exit code only requests a restart.
        assertThat(lagging.awaitExit()).isEqualTo(AgentExitCode.HUNG.value());
        assertThat(lagging.logTail()).contains("refuted", "cause=STOPPED");
        cluster.awaitReady(lagging.start());
    }

    /** Returns a node that has missed node4's removal, and that can reach only a copy at node4's address. */
    private TestNode fenceByMissedRemoval() throws IOException {
        List<TestNode> nodes = cluster.voters(4);
        Path backup = snapshotAll();
        TestNode lagging = nodes.get(2).kill9();
        send("POST", "/cluster/remove", "{\"node_id\": \"node4\"}");
        replaceWithStandaloneCopy(nodes.get(3), backup);
        nodes.subList(0, 2).forEach(TestNode::pause);
        assertThat(lagging.start().get("/keys/a").code()).isEqualTo("SUPERSEDED");
        return lagging;
    }

    /** The engine holds its lock while it stores the missed election's term, so its status is never refreshed. */
    @Test
    @Tag("release-processes")
    void shouldNotFenceAVoterThatRestartsOnASlowDisk() throws IOException {
        List<TestNode> nodes = cluster.voters(3);
        TestNode slow = nodes.get(2);
        assertThat(nodes.get(0).put("a", "1").status()).isEqualTo(201);
        Await.that("node3's index is recorded", SOON, () -> FencingIT.recordedIndex(slow, nodes.get(1)) > 0);
        slow.kill9();
        send("POST", "/cluster/transfer", "{\"node_id\": \"node2\"}");
        DiskProbe disk = DiskProbe.on(slow);
        disk.failAlways(DiskProbe.Fault.STALL, "*/term-and-vote.tmp");
        // Opening a FIFO blocks, which delays the start until the engine has received the new term.
        Path events = slow.data().resolve("events.json");
        cluster.shell("mkfifo " + events);

        slow.launch();
        Await.that(
                "the term's fsync hangs", SOON, () -> Files.exists(slow.data().resolve("raft/term-and-vote.tmp")));
        cluster.shell(": > " + events + " && rm " + events);
        slow.awaitStarted();
        slow.await(
                "has reported on its disk",
                SOON,
                () -> slow.get("/health").text().matches("(?s).*(DISK_STALLED|OLD_COPY).*"));
        disk.repair();

        assertThat(slow.logText()).doesNotContain("node fenced");
        cluster.awaitReady(slow);
    }

    /** After the swap, a new replicator probes the stalled node, which responds from memory. */
    @Test
    @Tag("release-processes")
    void shouldNotFenceAVoterThatIsSwappedAndKilledWhileItsDiskIsStalled() throws IOException {
        // With this timeout, node3 keeps accepting entries into memory, so the leader's record does not depend on
        // timing.
        cluster.configureNewNodes(
                node -> DiskProbe.on(node.id().equals("node3") ? node.set("raft.election_timeout", "60s") : node));
        List<TestNode> nodes = cluster.voters(3);
        TestNode stalled = nodes.get(2);
        send("PUT", "/admin/records?name=" + PlacementRecords.SPARE + "node4", "{}");
        send("PUT", "/admin/records?name=" + PlacementRecords.SWAP_AFTER, "{\"ms\": 3000}");
        TestNode spare = cluster.joining("node4", nodes.get(0));
        send(
                "POST",
                "/cluster/join",
                "{\"node_id\": \"node4\", \"addr\": \"%s\", \"http\": \"%s\", \"nonvoter\": true}"
                        .formatted(spare.raftAddress(), spare.url("")));
        cluster.awaitReady(spare.start());

        DiskProbe.on(stalled).failAlways(DiskProbe.Fault.STALL, "*.wal");
        Await.that("node3 has entries only in memory", SOON, () -> {
            nodes.get(0).put("during", "1");
            return stalled.json("/stats").at("/raft/last_index").asLong() > FencingIT.lastIndex(stalled) + 5;
        });
        stalled.pause();
        Await.that(
                "node3 is swapped",
                SOON,
                () -> nodes.get(0).json("/cluster/nodes").at("/placement/swap").has("finished_ms"));
        stalled.resume();
        long recorded = FencingIT.recordedIndex(nodes.get(1), nodes.get(0));
        Await.that("a later record", SOON, () -> {
            nodes.get(0).put("after", "1");
            return FencingIT.recordedIndex(nodes.get(1), nodes.get(0)) > recorded + 300;
        });
        assertThat(FencingIT.recordedIndex(stalled, nodes.get(0))).isLessThanOrEqualTo(FencingIT.lastIndex(stalled));
        stalled.kill9();
        DiskProbe.on(stalled).repair();

        cluster.awaitReady(stalled.start());
    }

    /** Takes a snapshot on every node, so that each lists the current members at its next start, and returns a copy. */
    private Path snapshotAll() throws IOException {
        assertThat(cluster.node("node1").put("a", "1").status()).isEqualTo(201);
        for (TestNode node : cluster.nodes()) {
            node.getServed("/keys/a");
            assertThat(node.post("/admin/snapshot", "").status()).isEqualTo(200);
        }
        Path backup = cluster.home().resolve("backup").toAbsolutePath();
        cluster.shell("cp -a " + cluster.node("node1").data() + "/snapshots " + backup);
        return backup;
    }

    private TestNode replaceWithStandaloneCopy(TestNode host, Path backup) {
        if (host.isAlive()) {
            host.kill9();
        }
        host.wipe().set("raft.enabled", "false");
        cluster.shell("mkdir -p " + host.data() + " && cp -a " + backup + " " + host.data() + "/snapshots");
        cluster.awaitReady(host.start());
        return host;
    }

    private void send(String method, String path, String json) {
        byte[] body = json.getBytes(StandardCharsets.UTF_8);
        Await.that(
                path,
                SOON,
                () -> Http.send(method, cluster.node("node1").url(path), body, "Content-Type", "application/json")
                                        .status()
                                / 100
                        == 2);
    }
}
