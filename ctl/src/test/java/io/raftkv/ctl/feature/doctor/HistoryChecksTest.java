package io.raftkv.ctl.feature.doctor;

import static io.raftkv.api.history.HistoryMetric.DISK_BYTES;
import static io.raftkv.api.history.HistoryMetric.FORCE_P99_MICROS;
import static io.raftkv.api.history.HistoryMetric.FREE_BYTES;
import static io.raftkv.api.history.HistoryMetric.GETS;
import static io.raftkv.api.history.HistoryMetric.GET_P99_MICROS;
import static io.raftkv.api.history.HistoryMetric.HEAP_BYTES;
import static io.raftkv.api.history.HistoryMetric.HEAP_MAX_BYTES;
import static io.raftkv.api.history.HistoryMetric.PUTS;
import static io.raftkv.api.history.HistoryMetric.PUT_P99_MICROS;
import static io.raftkv.api.history.HistoryMetric.REFUSALS;
import static io.raftkv.api.history.HistoryMetric.ROUND_TRIP_MICROS;
import static io.raftkv.api.history.HistoryMetric.STARTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistorySample;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.service.history.NodeHistory;
import io.raftkv.ctl.service.history.SyntheticCluster;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the checks that compare node2's recent metrics with its history. A sample is identified by its age in minutes,
 * and 0 is the current minute.
 */
@Tag("seeded")
class HistoryChecksTest {
    private static final Instant NOW = Instant.parse("2026-12-17T11:00:00Z");
    private static final int AGE_AT_09_12 = 108;
    private static final int DAY = 24 * 60;
    private static final long MIB = 1L << 20;
    private static final Map<HistoryMetric, Long> ORDINARY = Map.of(
            PUTS, 600L,
            GETS, 600L,
            PUT_P99_MICROS, 3000L,
            GET_P99_MICROS, 400L,
            FORCE_P99_MICROS, 1000L,
            ROUND_TRIP_MICROS, 300L);

    private final List<Change> changes = new ArrayList<>();
    private final List<NodeHistory> others = new ArrayList<>();
    private List<HistorySample> hours = List.of();
    private int minutes = 3 * DAY;

    private record Change(HistoryMetric measure, long value, IntPredicate when) {}

    @Test
    void shouldReportStartOfSlowPutsAndNodeWithSlowDisk() {
        set(PUT_P99_MICROS, 120_000, age -> age <= AGE_AT_09_12);
        set(FORCE_P99_MICROS, 110_000, age -> age <= AGE_AT_09_12);

        assertThat(check().findings()).singleElement().satisfies(found -> {
            assertThat(found.code()).isEqualTo("PUTS_SLOWER");
            assertThat(found.evidence())
                    .isEqualTo("p99 put latency is 120 ms, up from 3 ms before 09:12 today; node2's disk has been"
                            + " slow since the same minute (110 ms, was 1 ms)");
            assertThat(found.finding().sinceMillis()).isEqualTo(millis(AGE_AT_09_12));
            assertThat(found.remedy()).isEqualTo("raftkvctl leader transfer");
        });
    }

    @Test
    void shouldDetectEachElevatedMetricIndependently() {
        set(GET_P99_MICROS, 30_000, age -> age <= 10);
        set(FORCE_P99_MICROS, 30_000, age -> age <= 20);
        set(ROUND_TRIP_MICROS, 30_000, age -> age <= 30);
        set(REFUSALS, 300, age -> age <= DAY + 60);
        minutes = 4 * DAY;

        assertThat(check().findings())
                .extracting(found -> found.code() + ": " + found.evidence())
                .containsExactly(
                        "GETS_SLOWER: p99 get latency is 30 ms, up from 0.4 ms before 10:50 today",
                        "DISK_SLOWER: p99 fsync latency is 30 ms, up from 1 ms before 10:40 today",
                        "NETWORK_SLOWER: the round-trip time from the leader to the slowest member is 30 ms,"
                                + " up from 0.3 ms before 10:30 today",
                        "MORE_FAILURES: 20% of requests are rejected or fail, up from none before 10:00 yesterday");
    }

    @Test
    void shouldAddStartTimeToThresholdFindingInsteadOfDuplicatingIt() {
        set(PUT_P99_MICROS, 120_000, age -> age <= AGE_AT_09_12);

        HistoryCheckResult result =
                check(DoctorFinding.warning(FindingCode.WRITE_LATENCY, "node2", "slow", null, null));

        assertThat(result.findings()).singleElement().satisfies(found -> {
            assertThat(found.evidence()).isEqualTo("slow; p99 put latency is 120 ms, up from 3 ms before 09:12 today");
            assertThat(found.finding().sinceMillis()).isEqualTo(millis(AGE_AT_09_12));
        });
    }

    @Test
    void shouldFindStartTimeDespiteHourlySpikesAndBriefRecovery() {
        set(PUT_P99_MICROS, 60_000, age -> age <= AGE_AT_09_12 && (age < 40 || age > 50));
        set(PUT_P99_MICROS, 400_000, age -> age % 60 == 7);

        assertThat(check().findings())
                .extracting(found -> found.finding().sinceMillis())
                .containsExactly(millis(AGE_AT_09_12));
    }

    @Test
    void shouldNotLetNightlyBackupMaskEarlierSlowdown() {
        set(PUT_P99_MICROS, 120_000, age -> age % DAY < 20 || age <= 300);

        assertThat(codes()).containsExactly("PUTS_SLOWER");
    }

    @Test
    void shouldIgnoreNightlyAndWeeklySlowdowns() {
        minutes = 8 * DAY;
        // Daylight saving time has shifted the nightly slowdown by an hour since last night.
        set(PUT_P99_MICROS, 120_000, age -> age < 20 || age > DAY && age % DAY >= 60 && age % DAY < 80);
        set(GET_P99_MICROS, 120_000, age -> age % (7 * DAY) < 20);

        assertThat(check()).isEqualTo(new HistoryCheckResult(List.of(), List.of()));
    }

    @Test
    void shouldIgnoreBriefResolvedOrMinorSlowdowns() {
        set(PUT_P99_MICROS, 900_000, age -> age < 4);
        set(FORCE_P99_MICROS, 900_000, age -> age > 0 && age < 60);
        set(GET_P99_MICROS, 8_000, age -> age < 60);

        assertThat(codes()).isEmpty();
    }

    @Test
    void shouldIgnoreSlowdownAtLowRequestVolume() {
        set(PUT_P99_MICROS, 900_000, age -> age < 60);
        set(FORCE_P99_MICROS, 900_000, age -> age < 60);
        set(PUTS, 5, age -> age < 60);

        assertThat(codes()).isEmpty();
    }

    @Test
    void shouldIgnoreSlowdownAfterRequestsStop() {
        set(PUT_P99_MICROS, 900_000, age -> age < 60);
        set(PUTS, 0, age -> age < 4);

        assertThat(codes()).isEmpty();
    }

    @Test
    void shouldIgnoreSlowdownDuringWarmup() {
        set(PUT_P99_MICROS, 900_000, age -> age <= 8);
        set(STARTS, 1, age -> age == 8);

        assertThat(codes()).isEmpty();
    }

    @Test
    void shouldIgnoreNoisyDisk() {
        long seed = Campaign.of("random histories", 1, 1).firstSeed();
        System.out.println("seed " + seed);
        SplittableRandom random = new SplittableRandom(seed);
        set(FORCE_P99_MICROS, 15_000, age -> random.nextInt(3) == 0);
        set(FORCE_P99_MICROS, 50_000, age -> random.nextInt(5) == 0);

        for (int i = 0; i < 30; i++) {
            assertThat(codes()).as("seed %d", seed).isEmpty();
        }
    }

    @Test
    void shouldOnlyAddNoteWhenHistoryIsTooShort() {
        set(PUT_P99_MICROS, 120_000, age -> age <= AGE_AT_09_12);
        minutes = AGE_AT_09_12 + 20;
        assertThat(check()).isEqualTo(new HistoryCheckResult(List.of(), List.of()));

        minutes = DAY / 2;

        assertThat(codes()).isEmpty();
        assertThat(check().remarks())
                .singleElement()
                .asString()
                .contains("3 ms before 09:12 today", "not enough history");
    }

    @Test
    void shouldOnlyAddNoteForNodesWithoutHistory() {
        others.add(NodeHistory.unavailable("node1", "timed out"));
        others.add(NodeHistory.unavailable("node3", "this token may not"));

        assertThat(check())
                .isEqualTo(new HistoryCheckResult(
                        List.of(),
                        List.of(
                                "node3: node history could not be read: this token may not",
                                "node1: node history could not be read: timed out")));
    }

    @Test
    void shouldWarnIfFullWithinAMonthAndOnlyNoteLaterDates() {
        setHourlyUsage(age -> 512 + 10 * 24 + age, age -> 900 - age / 2);
        assertThat(check().findings())
                .extracting(found -> found.code() + ": " + found.evidence() + ": " + found.remedy())
                .satisfiesExactly(
                        disk -> assertThat(disk).startsWith("DISK_FILLS: the disk will be full around 2026-12-27 (bet"),
                        heap -> assertThat(heap).contains("MEMORY_FILLS", "limits.memory=4096MiB --node node2"));

        setHourlyUsage(age -> 512 + 100 * 24 + age, age -> 100);

        assertThat(codes()).isEmpty();
        assertThat(check().remarks())
                .singleElement()
                .asString()
                .startsWith("node2: the disk will be full around 2027-03-27");
    }

    /** Sets the free disk space and the used heap in MiB, as functions of a sample's age in hours. */
    private void setHourlyUsage(LongUnaryOperator free, LongUnaryOperator heap) {
        hours = LongStream.iterate(20 * 24, age -> age >= 0, age -> age - 1)
                .mapToObj(age -> HistorySample.of(
                        NOW.minusSeconds(3600 * age),
                        Map.of(
                                DISK_BYTES, 10_000 * MIB,
                                FREE_BYTES, free.applyAsLong(age) * MIB,
                                HEAP_MAX_BYTES, 1024 * MIB,
                                HEAP_BYTES, heap.applyAsLong(age) * MIB)))
                .toList();
    }

    private void set(HistoryMetric historyMetric, long value, IntPredicate when) {
        changes.add(new Change(historyMetric, value, when));
    }

    private static long millis(int age) {
        return NOW.minusSeconds(60L * age).toEpochMilli();
    }

    private HistorySample minute(int age) {
        Map<HistoryMetric, Long> stats = new EnumMap<>(ORDINARY);
        changes.stream()
                .filter(change -> change.when().test(age))
                .forEach(change -> stats.put(change.measure(), change.value()));
        return HistorySample.of(Instant.ofEpochMilli(millis(age)), stats);
    }

    private List<String> codes() {
        return check().findings().stream().map(DoctorFinding::code).toList();
    }

    private HistoryCheckResult check(DoctorFinding... found) {
        List<NodeHistory> histories = new ArrayList<>(others);
        histories.add(NodeHistory.of(
                "node2",
                IntStream.iterate(minutes - 1, age -> age >= 0, age -> age - 1)
                        .mapToObj(this::minute)
                        .toList(),
                List.of()));
        List<NodeFacts> nodes = SyntheticCluster.STATUS.nodes().stream()
                .map(node -> new NodeFacts(
                        node,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()))
                .toList();
        HistoryCheckResult result = HistoryChecks.of(
                new ClusterFacts(SyntheticCluster.STATUS, nodes, Optional.empty(), List.of(), Map.of(), List.of()),
                new NodeHistories(histories, List.of(NodeHistory.of("node2", hours, List.of())), NOW),
                List.of(found),
                ZoneOffset.UTC);
        result.findings()
                .forEach(doctorFinding -> assertThat(List.of("", "alerts/"))
                        .anySatisfy(
                                folder -> assertThat(Path.of("../runbooks/" + folder + doctorFinding.page() + ".md"))
                                        .exists()));
        return result;
    }
}
