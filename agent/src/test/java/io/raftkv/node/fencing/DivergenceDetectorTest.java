package io.raftkv.node.fencing;

import static io.raftkv.node.cluster.HelloFixture.from;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.raftkv.api.HealthProblem;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Replicas that differ are seen, and the one that the majority contradicts stops serving. */
final class DivergenceDetectorTest {
    private static final long INDEX = DivergenceDetector.INTERVAL_ENTRIES;

    private final List<Boolean> alarms = new ArrayList<>();
    private final List<HealthProblem> outvoted = new ArrayList<>();
    private DivergenceDetector hashes = among("node1", "node2", "node3");

    private DivergenceDetector among(String... voters) {
        return new DivergenceDetector("node1", () -> Set.of(voters), outvoted::add, alarms::add);
    }

    @Test
    void shouldNotAlarmOnEqualHashesOrDifferentIndexes() {
        hashes.localSample(INDEX, "aa");
        hashes.onHello(from("node2").hash(INDEX, "aa").hello());
        hashes.onHello(from("node3").hash(2 * INDEX, "bb").hello());
        hashes.onHello(from("node3").hello());

        assertThat(hashes.alarm()).isEmpty();
        assertThat(alarms).isEmpty();
        assertThat(outvoted).isEmpty();
    }

    @Test
    void shouldAlarmButKeepServingWhenMajorityAgreesWithThisNode() {
        hashes.localSample(INDEX, "aa");
        hashes.onHello(from("node2").hash(INDEX, "bb").hello());

        assertThat(hashes.alarm().orElseThrow().details())
                .containsOnly(
                        entry("index", Long.toString(INDEX)), entry("hash.node1", "aa"), entry("hash.node2", "bb"));
        assertThat(alarms).as("it could be this one").containsExactly(true);
        hashes.onHello(from("node3").hash(INDEX, "aa").hello());
        assertThat(alarms).as("it is the other one").containsExactly(true, false);
        assertThat(hashes.alarm()).isPresent();
        assertThat(outvoted).isEmpty();
    }

    @Test
    void shouldStopServingWhenMajorityHasDifferentState() {
        hashes.onHello(from("node2").hash(INDEX, "bb").hello());
        hashes.onHello(from("node3").hash(INDEX, "bb").hello());
        assertThat(outvoted).isEmpty();

        hashes.localSample(INDEX, "aa");

        assertThat(outvoted).hasSize(1);
        assertThat(outvoted.get(0).remedy()).contains("raftkvctl replace node1");
    }

    @Test
    void shouldStopNoNodeOnEvenSplit() {
        hashes = among("node1", "node2");
        hashes.localSample(INDEX, "aa");
        hashes.onHello(from("node2").hash(INDEX, "bb").hello());
        assertThat(hashes.alarm()).isPresent();

        hashes = among("node1", "node2", "node3", "node4");
        hashes.localSample(INDEX, "aa");
        hashes.onHello(from("node2").hash(INDEX, "bb").hello());
        hashes.onHello(from("node3").hash(INDEX, "bb").hello());
        hashes.onHello(from("node4").hash(INDEX, "aa").hello());
        assertThat(hashes.alarm()).isPresent();

        assertThat(outvoted).isEmpty();
    }

    @Test
    void shouldNotLetNonvotersOrNonMembersOutvoteVoter() {
        hashes = among("node1");
        hashes.localSample(INDEX, "aa");
        hashes.onHello(from("node2").hash(INDEX, "bb").hello());
        hashes.onHello(from("node3").hash(INDEX, "bb").hello());

        assertThat(hashes.alarm()).isPresent();
        assertThat(outvoted).isEmpty();
    }

    @Test
    void shouldLetTheVotersOutvoteANonvoter() {
        hashes = among("node2");
        hashes.localSample(INDEX, "aa");
        hashes.onHello(from("node2").hash(INDEX, "bb").hello());

        assertThat(outvoted).hasSize(1);
    }

    @Test
    void shouldCountEachMemberOnce() {
        hashes.localSample(INDEX, "aa");
        for (int i = 0; i < 10; i++) {
            hashes.onHello(from("node2").hash(INDEX, "bb").hello());
        }
        assertThat(outvoted).isEmpty();
    }

    @Test
    void shouldClearAlarmWhenAllVotersAgreeAtLaterIndex() {
        hashes.localSample(INDEX, "aa");
        hashes.onHello(from("node2").hash(INDEX, "bb").hello());
        hashes.localSample(2 * INDEX, "cc");
        hashes.onHello(from("node2").hash(2 * INDEX, "cc").hello());
        assertThat(hashes.alarm()).as("node3 was not heard").isPresent();
        hashes.onHello(from("node2").hash(INDEX, "bb").hello());
        assertThat(alarms).as("a late word of the old difference").containsExactly(true, false);

        hashes.onHello(from("node3").hash(2 * INDEX, "cc").hello());

        assertThat(hashes.alarm()).isEmpty();
        assertThat(alarms).containsExactly(true, false);
    }

    @Test
    void shouldClearAlarmWhenDivergentMemberIsReplaced() {
        hashes.localSample(INDEX, "aa");
        hashes.onHello(from("node2").hash(INDEX, "aa").hello());
        hashes.onHello(from("node3").hash(INDEX, "bb").hello());
        hashes.onHello(from("node2").instance("after another replacement").hello());
        assertThat(hashes.alarm()).as("node3 still differs").isPresent();

        hashes.onHello(from("node3").instance("after its replacement").hello());

        assertThat(hashes.alarm()).isEmpty();
    }

    @Test
    void shouldStopReportingOwnDivergenceWhenTheOnlyDifferingMemberIsReplaced() {
        hashes = among("node1", "node2", "node3", "node4");
        hashes.localSample(INDEX, "aa");
        hashes.onHello(from("node2").hash(INDEX, "aa").hello());
        hashes.onHello(from("node3").hash(INDEX, "bb").hello());

        hashes.onHello(from("node3").instance("after its replacement").hello());

        assertThat(hashes.alarm()).isEmpty();
        assertThat(alarms).containsExactly(true, false);
    }

    @Test
    void shouldReportLatestMismatchUntilVotersAgreeAtLaterIndex() {
        hashes = among("node1", "node2");
        hashes.localSample(INDEX, "aa");
        hashes.localSample(2 * INDEX, "cc");
        hashes.onHello(from("node2").hash(INDEX, "bb").hello());
        hashes.onHello(from("node2").hash(2 * INDEX, "dd").hello());

        hashes.onHello(from("node2").hash(2 * INDEX, "cc").hello());

        assertThat(hashes.alarm().orElseThrow().details()).containsEntry("index", Long.toString(2 * INDEX));
    }

    @Test
    void shouldRetainOnlyTheLastSixteenSamples() {
        for (int sample = 1; sample <= 17; sample++) {
            hashes.onHello(from("node2")
                    .hash(sample * INDEX, sample == 1 ? "bb" : "aa")
                    .hello());
        }
        for (int sample = 1; sample <= 17; sample++) {
            hashes.localSample(sample * INDEX, "aa");
        }

        assertThat(alarms).as("the differing hash was evicted").isEmpty();
        assertThat(hashes.sampleFor(INDEX)).isEqualTo(hashes.latest());
        assertThat(hashes.sampleFor(2 * INDEX).index()).isEqualTo(2 * INDEX);
    }

    @Test
    void shouldReturnSampleThatPeerCanCompare() {
        assertThat(hashes.latest()).isNull();
        assertThat(hashes.sampleFor(INDEX)).isNull();
        hashes.localSample(INDEX, "aa");
        hashes.localSample(2 * INDEX, "bb");
        assertThat(hashes.latest()).isEqualTo(new StateHashSample(2 * INDEX, "bb"));
        assertThat(hashes.sampleFor(INDEX)).isEqualTo(new StateHashSample(INDEX, "aa"));
        assertThat(hashes.sampleFor(3 * INDEX)).isEqualTo(hashes.latest());
        assertThat(hashes.sampleFor(null)).isEqualTo(hashes.latest());
    }
}
