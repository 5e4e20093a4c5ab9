package io.raftkv.node.fencing;

import static io.raftkv.node.cluster.HelloFixture.from;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.cluster.PeerHello;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests the two inputs to a leader's choice of successor: whether a member responds, and how long it has run. */
final class PeerHelloCacheTest {
    private long nanos = Duration.ofHours(1).toNanos();
    private final PeerHelloCache peers = new PeerHelloCache(() -> nanos);

    private Duration uptimeAfter(long seconds) {
        nanos += ofSeconds(seconds).toNanos();
        return peers.uptime("node2");
    }

    @Test
    void shouldExpireAResponseDespiteIncomingHellos() {
        PeerHello response = from("node2").bootId(1).hello();
        peers.update(response);

        nanos += ofSeconds(12).toNanos();
        peers.onIncomingHello(from("node2").bootId(2).hello());
        assertThat(peers.recent("node2", ofSeconds(12))).contains(response);

        nanos++;
        assertThat(peers.recent("node2", ofSeconds(12))).isEmpty();
    }

    @Test
    void shouldKnowNothingAboutANodeThatHasNeverResponded() {
        peers.onIncomingHello(from("node2").uptime(ofSeconds(100)).hello());

        assertThat(uptimeAfter(5)).isZero();
        assertThat(peers.recent("node2", ofSeconds(12))).isEmpty();
    }

    @Test
    void shouldMeasureAnUnreportedUptimeFromTheFirstResponseOfEachProcess() {
        peers.update(from("node2").bootId(1).hello());
        assertThat(uptimeAfter(5)).hasSeconds(5);

        peers.update(from("node2").bootId(1).hello());
        assertThat(uptimeAfter(5)).hasSeconds(10);

        peers.update(from("node2").bootId(2).hello());
        assertThat(uptimeAfter(5)).hasSeconds(5);
    }

    @Test
    void shouldLetAnIncomingHelloOnlyShortenTheUptimeUntilTheNextResponse() {
        peers.update(from("node2").bootId(2).uptime(ofSeconds(100)).hello());
        peers.onIncomingHello(from("node2").bootId(1).uptime(ofSeconds(900)).hello());
        assertThat(uptimeAfter(5)).as("after an earlier process's hello").hasSeconds(105);

        peers.onIncomingHello(from("node2").bootId(3).uptime(ofSeconds(900)).hello());
        assertThat(uptimeAfter(5)).as("after a restart").hasSeconds(5);

        peers.onIncomingHello(from("node2").bootId(2).hello());
        peers.onIncomingHello(from("node2").bootId(3).hello());
        assertThat(uptimeAfter(5)).as("after a delayed and a repeated hello").hasSeconds(10);

        peers.update(from("node2").bootId(2).uptime(ofSeconds(115)).hello());
        assertThat(uptimeAfter(5)).as("after a response refutes the restart").hasSeconds(120);
    }
}
