package io.raftkv.it.edge;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.campaign.Campaign;
import io.raftkv.http.RawResponses;
import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that invalid input on the Raft port closes the connection, without changing the term or exhausting memory. */
@Tag("seeded")
abstract class RaftPortContract {
    private static final int FRAMES = 200;
    private static final int TORTURE_FRAMES = 1_000;
    private static final int FLOODS = 4;
    private static final int FLOOD_BYTES = 192 << 20;
    private static final long GROWTH_BYTES_MAX = 160L << 20;

    @RegisterExtension
    static final SharedAgents AGENTS = new SharedAgents();

    @Test
    void shouldBeUnaffectedByMalformedFrames() throws IOException {
        TestNode leader = AGENTS.node(TargetRole.LEADER);
        TestNode follower = AGENTS.node(TargetRole.FOLLOWER);
        int[] logged = {leader.logText().length(), follower.logText().length()};
        long term = term(leader);
        ProcessMemory before = ProcessMemory.of(leader);
        Campaign.of("hostile frames on the Raft port", FRAMES, TORTURE_FRAMES).forEachSeed(seed -> {
            Random random = new Random(seed);
            byte[] bytes = MalformedFrame.draw(random);
            // The client half-closes the connection after its last byte, so the node must close it for any input.
            RawResponses.to((random.nextBoolean() ? leader : follower).raftPort(), bytes);
        });
        assertUnaffected(leader, follower, term);
        assertThat(ProcessMemory.of(leader).residentBytes() - before.residentBytes())
                .isLessThan(GROWTH_BYTES_MAX);
        for (TestNode node : List.of(leader, follower)) {
            String log = node.logText().substring(logged[node == leader ? 0 : 1]);
            assertThat(log.length()).as("log of %s: %.2000s", node.id(), log).isLessThan(FRAMES * 1_000);
        }
    }

    @Test
    void shouldNotBufferOversizedFrame() throws Exception {
        TestNode leader = AGENTS.node(TargetRole.LEADER);
        TestNode follower = AGENTS.node(TargetRole.FOLLOWER);
        long term = term(leader);
        ProcessMemory before = ProcessMemory.of(leader);
        ProcessMemory.forgetPeak(leader);
        List<Thread> floods = new ArrayList<>();
        for (int i = 0; i < 2 * FLOODS; i++) {
            // Half of the frames exceed the size limit. The others are within the limit, but too large to buffer
            // together.
            int declaredLength = i < FLOODS ? 1 << 30 : 60 << 20;
            Thread flood = new Thread(() -> flood(leader, declaredLength));
            flood.start();
            floods.add(flood);
        }
        for (Thread flood : floods) {
            flood.join();
        }
        assertThat(ProcessMemory.of(leader).peakResidentBytes() - before.residentBytes())
                .as("memory growth from %d floods of up to %d bytes", 2 * FLOODS, FLOOD_BYTES)
                .isLessThan(GROWTH_BYTES_MAX);
        assertUnaffected(leader, follower, term);
    }

    private static void flood(TestNode node, int declaredLength) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.raftPort())) {
            socket.getOutputStream().write(MalformedFrame.announcing(declaredLength));
            byte[] chunk = new byte[1 << 20];
            for (int sent = 0; sent < Math.min(declaredLength, FLOOD_BYTES) - chunk.length; sent += chunk.length) {
                socket.getOutputStream().write(chunk);
            }
            // The frame is incomplete. Keep the connection open briefly, so that concurrent frames add to the peak.
            node.json("/health");
        } catch (SocketException closed) {
            // The node is expected to close the connection.
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void assertUnaffected(TestNode leader, TestNode follower, long term) throws IOException {
        for (TestNode node : List.of(leader, follower)) {
            assertThat(node.json("/health").path("status").asText()).isEqualTo("healthy");
            assertThat(term(node)).as("term of %s", node.id()).isEqualTo(term);
        }
        assertThat(follower.put("after-noise", "x").status()).isEqualTo(201);
    }

    private static long term(TestNode node) throws IOException {
        return node.json("/cluster/leader").path("term").asLong();
    }
}
