package io.raftkv.node.fencing;

import static io.raftkv.node.cluster.HelloFixture.from;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.cluster.PeerHello;
import io.raftkv.node.cluster.BootIdCodec;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.NotServingReason;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An incoming hello can be forged, so node1 only reacts by sending its own hello to that member, and trusts the
 * response. Node1 is in epoch 1, so a confirmed epoch 7 supersedes it. The second argument of {@code hello} is whether
 * the sender has the cluster token, and {@code asked} lists the URLs that node1 has contacted.
 */
final class HelloVerifierTest {
    private final HelloFixture node = new HelloFixture().withRunningEngine();

    @Test
    void shouldNotTrustUnsolicitedHello() {
        node.responsesByUrl.put("http://node2:8080", from("node2").hello());

        node.service.hello(from("node2").epoch(7).leads().hello(), true);
        node.service.hello(from("nonmember").epoch(7).leads().hello(), true);

        assertThat(node.asked).containsExactly("http://node2:8080");
        assertThat(node.gate.rejection()).isEmpty();
        assertThat(node.stored).isEmpty();
        assertThat(node.fence.isFenced()).isFalse();
    }

    @Test
    void shouldBeSupersededOnceMemberConfirmsEpochAtRecordedAddress() {
        node.responsesByUrl.put(
                "http://node2:8080",
                from("node2").epoch(7).follows("node2:7000").hello());

        node.service.hello(from("node2").epoch(7).hello(), true);

        assertThat(node.gate.isClosed(NotServingReason.SUPERSEDED)).isTrue();
        assertThat(node.gate.isFenced()).isTrue();
        assertThat(node.engineStopped).isTrue();
    }

    @Test
    void shouldIgnoreACopyOnAnotherPortWhileTheMemberRespondsAtItsRecordedAddress() {
        PeerHello copy =
                from("node2").http("http://node2:9090").epoch(7).leads().hello();
        node.responsesByUrl.put("http://node2:9090", copy);
        node.responsesByUrl.put("http://node2:8080", from("node2").hello());

        node.service.hello(copy, true);
        assertThat(node.gate.rejection()).isEmpty();

        node.responsesByUrl.remove("http://node2:8080");
        node.clockNanos.addAndGet(HelloVerifier.MIN_INTERVAL.toNanos());
        node.service.hello(copy, true);
        assertThat(node.gate.isClosed(NotServingReason.SUPERSEDED))
                .as("the member may have been restored with another port")
                .isTrue();
    }

    @Test
    void shouldNotContactAddressFromUnverifiedHello() {
        node.service.hello(from("node2").epoch(7).http("http://evil:8080").hello(), true);
        node.clockNanos.addAndGet(HelloVerifier.MIN_INTERVAL.toNanos());
        node.service.hello(from("node2").epoch(7).http("http://node2:8080/x?y=").hello(), true);
        node.clockNanos.addAndGet(HelloVerifier.MIN_INTERVAL.toNanos());
        node.service.hello(from("node2").epoch(7).http("http://evil@node2:9090").hello(), true);

        assertThat(node.asked).containsOnly("http://node2:8080");
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://node2:0", "http://node2", "http://node 2:9090", "ftp://node2:9090"})
    void shouldUseRecordedUrlIfReportedUrlIsInvalid(String url) {
        node.service.hello(from("node2").http(url).hello(), true);

        assertThat(node.asked).containsExactly("http://node2:8080");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/node2:9090", "/path?query=node2:9090", "#node2:9090"})
    void shouldUseRecordedUrlIfReportedUrlContinuesAfterThePort(String suffix) {
        node.service.hello(from("node2").http("http://node2:9090" + suffix).hello(), true);

        assertThat(node.asked).containsExactly("http://node2:8080");
    }

    @Test
    void shouldFindMemberOnNewPortIfItsHttpAndRaftHostsDiffer() {
        node.record("node2", "http://api2:8080", MemberIntent.VOTER);

        node.service.hello(from("node2").http("http://api2:9090").hello(), true);

        assertThat(node.asked).containsExactly("http://api2:9090");
    }

    @Test
    void shouldVerifyRestartButNotUnchangedHello() {
        node.service.hello(from("node2").hello(), true);
        assertThat(node.asked).isEmpty();

        node.service.hello(from("node2").bootId(BootIdCodec.of(2, 0)).hello(), true);
        assertThat(node.asked).containsExactly("http://node2:8080");
    }

    @Test
    void shouldAcceptResponseOnlyFromMemberThatSentTheHello() {
        PeerHello restarted = from("node2").bootId(BootIdCodec.of(2, 0)).hello();
        node.responsesByUrl.put("http://node2:8080", from("node3").hello());
        node.service.hello(restarted, true);
        assertThat(node.peers.recent("node3", Duration.ofHours(1))).isEmpty();

        node.responsesByUrl.put("http://node2:8080", restarted);
        node.clockNanos.addAndGet(HelloVerifier.MIN_INTERVAL.toNanos());
        node.service.hello(restarted, true);
        assertThat(node.peers.recent("node2", Duration.ofHours(1))).contains(restarted);
    }

    @Test
    void shouldFindMemberOnNewPortWithoutDowngradingTls() {
        node.service.hello(from("node2").http("https://node2:8443").hello(), true);
        assertThat(node.asked).containsExactly("https://node2:8443");

        node.record("node3", "https://node3:8443", MemberIntent.VOTER);
        node.service.hello(from("node3").http("http://node3:8080").hello(), true);
        assertThat(node.asked).containsExactly("https://node2:8443", "https://node3:8443");
    }

    @Test
    void shouldAllowTlsDowngradeOnlyForAuthenticatedMemberWhenPlaintextIsAccepted() {
        HelloFixture acceptingPlaintext = new HelloFixture(true);
        for (String id : List.of("node2", "node3")) {
            acceptingPlaintext.record(id, "https://" + id + ":8080", MemberIntent.VOTER);
            acceptingPlaintext.service.hello(
                    from(id).http("http://" + id + ":8080").hello(), id.equals("node2"));
        }

        assertThat(acceptingPlaintext.asked).containsExactly("http://node2:8080", "https://node3:8080");
    }

    @Test
    void shouldVerifyEachMemberAtMostOncePerSecond() {
        node.clockNanos.set(Duration.ofHours(1).toNanos());
        for (int i = 0; i < 1000; i++) {
            node.service.hello(from("node2").epoch(7).hello(), true);
            node.service.hello(from("nonmember" + i).epoch(7).hello(), true);
        }
        assertThat(node.asked).hasSize(1);

        node.clockNanos.addAndGet(Duration.ofSeconds(1).toNanos());
        node.service.hello(from("node2").epoch(7).hello(), true);
        assertThat(node.asked).hasSize(2);
    }

    @Test
    void shouldIgnoreStateHashAndAddressInUnsolicitedHello() {
        node.service.hello(
                from("node2")
                        .http("http://evil:8080")
                        .hash(100_000, "aa")
                        .bootId(BootIdCodec.of(99, 0))
                        .hello(),
                true);

        assertThat(node.peers.recent("node2", Duration.ofHours(1))).isEmpty();
    }
}
