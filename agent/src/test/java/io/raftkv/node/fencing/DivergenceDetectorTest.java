package io.raftkv.node.fencing;

import static io.raftkv.node.cluster.HelloFixture.from;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.raftkv.api.HealthProblem;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Tests how node1 compares its state hash with the hashes in its peers' hellos. Any mismatch raises an alarm, but node1
 * stops serving only if a majority of the voters agree on another hash.
 */
final class DivergenceDetectorTest {
    private static final long INDEX = DivergenceDetector.INTERVAL_ENTRIES;

    /** Receives true when node1 differs from a peer without being in a majority, and false when that ends. */
    private final List<Boolean> ownDivergenceReports = new ArrayList<>();

    private final List<HealthProblem> outvoted = new ArrayList<>();
    private DivergenceDetector detector = withVoters("node1", "node2", "node3");

    private DivergenceDetector withVoters(String... voters) {
        return new DivergenceDetector("node1", () -> Set.of(voters), outvoted::add, ownDivergenceReports::add);
    }

    @Test
    void shouldNotAlarmOnEqualHashesOrDifferentIndexes() {
        detector.localSample(INDEX, "aa");
        detector.onHello(from("node2").hash(INDEX, "aa").hello());
        detector.onHello(from("node3").hash(2 * INDEX, "bb").hello());
        detector.onHello(from("node3").hello());

        assertThat(detector.alarm()).isEmpty();
        assertThat(ownDivergenceReports).isEmpty();
        assertThat(outvoted).isEmpty();
    }

    @Test
    void shouldAlarmButKeepServingWhenMajorityAgreesWithThisNode() {
        detector.localSample(INDEX, "aa");
        detector.onHello(from("node2").hash(INDEX, "bb").hello());

        assertThat(detector.alarm().orElseThrow().details())
                .containsOnly(
                        entry("index", Long.toString(INDEX)), entry("hash.node1", "aa"), entry("hash.node2", "bb"));
        assertThat(ownDivergenceReports).as("either node could be wrong").containsExactly(true);
        detector.onHello(from("node3").hash(INDEX, "aa").hello());
        assertThat(ownDivergenceReports).as("node2 is in the minority").containsExactly(true, false);
        assertThat(detector.alarm()).isPresent();
        assertThat(outvoted).isEmpty();
    }

    @Test
    void shouldStopServingWhenMajorityHasDifferentState() {
        detector.onHello(from("node2").hash(INDEX, "bb").hello());
        detector.onHello(from("node3").hash(INDEX, "bb").hello());
        assertThat(outvoted).isEmpty();

        detector.localSample(INDEX, "aa");

        assertThat(outvoted).hasSize(1);
        assertThat(outvoted.get(0).remedy()).contains("raftkvctl replace node1");
    }

    @Test
    void shouldStopNoNodeOnEvenSplit() {
        detector = withVoters("node1", "node2");
        detector.localSample(INDEX, "aa");
        detector.onHello(from("node2").hash(INDEX, "bb").hello());
        assertThat(detector.alarm()).isPresent();

        detector = withVoters("node1", "node2", "node3", "node4");
        detector.localSample(INDEX, "aa");
        detector.onHello(from("node2").hash(INDEX, "bb").hello());
        detector.onHello(from("node3").hash(INDEX, "bb").hello());
        detector.onHello(from("node4").hash(INDEX, "aa").hello());
        assertThat(detector.alarm()).isPresent();

        assertThat(outvoted).isEmpty();
    }

    @Test
    void shouldNotLetNonvotersOrNonMembersOutvoteVoter() {
        detector = withVoters("node1");
        detector.localSample(INDEX, "aa");
        detector.onHello(from("node2").hash(INDEX, "bb").hello());
        detector.onHello(from("node3").hash(INDEX, "bb").hello());

        assertThat(detector.alarm()).isPresent();
        assertThat(outvoted).isEmpty();
    }

    @Test
    void shouldLetTheVotersOutvoteANonvoter() {
        detector = withVoters("node2");
        detector.localSample(INDEX, "aa");
        detector.onHello(from("node2").hash(INDEX, "bb").hello());

        assertThat(outvoted).hasSize(1);
    }

    @Test
    void shouldCountEachMemberOnce() {
        detector.localSample(INDEX, "aa");
        for (int i = 0; i < 10; i++) {
            detector.onHello(from("node2").hash(INDEX, "bb").hello());
        }
        assertThat(outvoted).isEmpty();
    }

    @Test
    void shouldClearAlarmWhenAllVotersAgreeAtLaterIndex() {
        detector.localSample(INDEX, "aa");
        detector.onHello(from("node2").hash(INDEX, "bb").hello());
        detector.localSample(2 * INDEX, "cc");
        detector.onHello(from("node2").hash(2 * INDEX, "cc").hello());
        assertThat(detector.alarm()).as("node3 has not reported yet").isPresent();
        detector.onHello(from("node2").hash(INDEX, "bb").hello());
        assertThat(ownDivergenceReports)
                .as("a delayed hello with the old mismatch")
                .containsExactly(true, false);

        detector.onHello(from("node3").hash(2 * INDEX, "cc").hello());

        assertThat(detector.alarm()).isEmpty();
        assertThat(ownDivergenceReports).containsExactly(true, false);
    }

    @Test
    void shouldClearAlarmWhenDivergentMemberIsReplaced() {
        detector.localSample(INDEX, "aa");
        detector.onHello(from("node2").hash(INDEX, "aa").hello());
        detector.onHello(from("node3").hash(INDEX, "bb").hello());
        detector.onHello(from("node2").instance("after another replacement").hello());
        assertThat(detector.alarm()).as("node3 still differs").isPresent();

        detector.onHello(from("node3").instance("after its replacement").hello());

        assertThat(detector.alarm()).isEmpty();
    }

    @Test
    void shouldStopReportingOwnDivergenceWhenTheOnlyDifferingMemberIsReplaced() {
        detector = withVoters("node1", "node2", "node3", "node4");
        detector.localSample(INDEX, "aa");
        detector.onHello(from("node2").hash(INDEX, "aa").hello());
        detector.onHello(from("node3").hash(INDEX, "bb").hello());

        detector.onHello(from("node3").instance("after its replacement").hello());

        assertThat(detector.alarm()).isEmpty();
        assertThat(ownDivergenceReports).containsExactly(true, false);
    }

    @Test
    void shouldReportLatestMismatchUntilVotersAgreeAtLaterIndex() {
        detector = withVoters("node1", "node2");
        detector.localSample(INDEX, "aa");
        detector.localSample(2 * INDEX, "cc");
        detector.onHello(from("node2").hash(INDEX, "bb").hello());
        detector.onHello(from("node2").hash(2 * INDEX, "dd").hello());

        detector.onHello(from("node2").hash(2 * INDEX, "cc").hello());

        assertThat(detector.alarm().orElseThrow().details()).containsEntry("index", Long.toString(2 * INDEX));
    }

    @Test
    void shouldRetainOnlyTheLastSixteenSamples() {
        for (int sample = 1; sample <= 17; sample++) {
            detector.onHello(from("node2")
                    .hash(sample * INDEX, sample == 1 ? "bb" : "aa")
                    .hello());
        }
        for (int sample = 1; sample <= 17; sample++) {
            detector.localSample(sample * INDEX, "aa");
        }

        assertThat(ownDivergenceReports).as("the differing hash was evicted").isEmpty();
        assertThat(detector.sampleFor(INDEX)).isEqualTo(detector.latest());
        assertThat(detector.sampleFor(2 * INDEX).index()).isEqualTo(2 * INDEX);
    }

    @Test
    void shouldReturnSampleThatPeerCanCompare() {
        assertThat(detector.latest()).isNull();
        assertThat(detector.sampleFor(INDEX)).isNull();
        detector.localSample(INDEX, "aa");
        detector.localSample(2 * INDEX, "bb");
        assertThat(detector.latest()).isEqualTo(new StateHashSample(2 * INDEX, "bb"));
        assertThat(detector.sampleFor(INDEX)).isEqualTo(new StateHashSample(INDEX, "aa"));
        assertThat(detector.sampleFor(3 * INDEX)).isEqualTo(detector.latest());
        assertThat(detector.sampleFor(null)).isEqualTo(detector.latest());
    }
}
