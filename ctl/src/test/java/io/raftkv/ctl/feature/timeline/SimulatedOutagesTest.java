package io.raftkv.ctl.feature.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.campaign.Campaign;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulates a morning of failures as the agents record them, and compares the printed outages with the real ones. */
@Tag("seeded")
final class SimulatedOutagesTest {
    private static final List<String> NODES = List.of("node1", "node2", "node3");

    /** An exit that was not recorded is dated to the last sample, which the timeline says is up to a minute early. */
    private static final Duration SAMPLE_AGE = Duration.ofMinutes(1);

    /** The time in which a leader or its successor notices that a member has failed or returned. */
    private static final Duration DETECTION = Duration.ofSeconds(8);

    private enum Failure {
        STOP,
        FATAL_ERROR,
        KILL,
        CRASH_LOOP,
        FREEZE,
        PARTITION
    }

    private record RealOutage(String node, Failure failure, Instant since, Instant until) {}

    @Test
    void shouldPrintOnlyOutagesThatHappenedAndAllOfThem() {
        Campaign.of("simulated outages", 200, 20_000).forEachSeed(seed -> {
            Random random = new Random(seed);
            TimelineFixture history = new TimelineFixture();
            List<RealOutage> real = simulate(history, random);

            List<TimelineEntry> printed =
                    TimelineBuilder.grouped(history.sources(), TimelineFixture.TIME_RANGE).stream()
                            .filter(entry -> entry.kind() == TimelineCategory.NODE)
                            .toList();

            assertThat(printed)
                    .allSatisfy(entry -> assertThat(real)
                            .as("%s from %s to %s", entry.text(), entry.time(), entry.until())
                            .anyMatch(outage -> shows(entry, outage)));
            assertThat(real)
                    .allSatisfy(outage -> assertThat(printed).as("%s", outage).anyMatch(entry -> shows(entry, outage)));
        });
    }

    private static boolean shows(TimelineEntry entry, RealOutage outage) {
        boolean onlySilent = outage.failure == Failure.FREEZE || outage.failure == Failure.PARTITION;
        return entry.node().equals(outage.node)
                && !entry.time()
                        .isBefore(outage.failure == Failure.KILL ? outage.since.minus(SAMPLE_AGE) : outage.since)
                && !entry.time().isAfter(outage.since.plus(DETECTION))
                && entry.until() != null
                && Duration.between(outage.until, entry.until()).abs().compareTo(DETECTION) <= 0
                && entry.text().contains("stopped responding") == onlySilent;
    }

    /** Each node fails once, so that no entry stands for several outages. */
    private static List<RealOutage> simulate(TimelineFixture history, Random random) {
        List<RealOutage> real = new ArrayList<>();
        String leader = "node1";
        Instant now = TimelineFixture.at("01:00");
        int first = random.nextInt(NODES.size());
        for (int i = 0; i < NODES.size(); i++) {
            Instant since = now.plusSeconds(70 + random.nextInt(600));
            RealOutage outage = new RealOutage(
                    NODES.get((first + i) % NODES.size()),
                    Failure.values()[random.nextInt(Failure.values().length)],
                    since,
                    since.plusSeconds(20 + random.nextInt(400)));
            real.add(outage);
            Instant noticed = since.plusSeconds(1 + random.nextInt(3));
            if (outage.node.equals(leader)) {
                leader = NODES.get((NODES.indexOf(leader) + 1 + random.nextInt(2)) % NODES.size());
                record(history, noticed, leader, HistoryEvent.LEADER_WON);
            }
            record(
                    history,
                    noticed.plusSeconds(random.nextInt(4)),
                    leader,
                    HistoryEvent.MEMBER_SILENT,
                    "member",
                    outage.node);
            recordOnNode(history, outage, random);
            record(
                    history,
                    outage.until.plusSeconds(random.nextInt(5) - 1L),
                    leader,
                    HistoryEvent.MEMBER_BACK,
                    "member",
                    outage.node);
            now = outage.until;
        }
        return real;
    }

    private static void recordOnNode(TimelineFixture history, RealOutage outage, Random random) {
        switch (outage.failure) {
            case STOP -> record(history, outage.since, outage.node, HistoryEvent.STOPPED);
            case FATAL_ERROR -> record(history, outage.since, outage.node, HistoryEvent.FAILED);
            case KILL ->
                record(history, outage.since.minusSeconds(random.nextInt(60)), outage.node, HistoryEvent.VANISHED);
            case CRASH_LOOP -> {
                record(history, outage.since, outage.node, HistoryEvent.STOPPED);
                record(history, outage.since.plusSeconds(10), outage.node, HistoryEvent.NOT_STARTED);
            }
            case FREEZE, PARTITION -> {
                return;
            }
        }
        record(history, outage.until, outage.node, HistoryEvent.STARTED, "version", "1.2.0");
    }

    private static void record(TimelineFixture history, Instant time, String node, String code, String... details) {
        history.event(LocalTime.ofInstant(time, ZoneOffset.UTC).toString(), node, code, details);
    }
}
