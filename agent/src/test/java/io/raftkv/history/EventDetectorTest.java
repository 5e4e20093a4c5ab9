package io.raftkv.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.cluster.BackupPosition;
import io.raftkv.api.cluster.BackupPositionStatus;
import io.raftkv.api.history.HistoryEvent;
import io.raftkv.api.node.DiskStats;
import io.raftkv.node.member.PeerStats;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests that a lasting condition produces one start event and one end event, each with the time of the transition. The
 * detectors are polled once per simulated second, and their debounce period is five seconds.
 */
final class EventDetectorTest {
    private static final long RESERVE = 100;

    private EventDetector eventDetector = new EventDetector(List.of());

    @Test
    void shouldReportOneLowDiskEventForFlappingDisk() {
        List<HistoryEvent> events = eventsOverOneMinute(
                second -> detectWithFreeBytes(second, second >= 10 && second < 40 && second % 5 == 0 ? 99 : 101));

        assertThat(events)
                .containsExactly(
                        HistoryEvent.of(
                                at(10), HistoryEvent.DISK_SPACE_LOW, "free_bytes", 99, "reserve_bytes", RESERVE),
                        HistoryEvent.of(at(36), HistoryEvent.DISK_SPACE_RECOVERED, "free_bytes", 101));
    }

    @Test
    void shouldResolveLowDiskEventFromPreviousProcess() {
        eventDetector = new EventDetector(List.of(
                HistoryEvent.of(at(-9), HistoryEvent.DISK_SPACE_LOW), HistoryEvent.of(at(-8), HistoryEvent.STOPPED)));

        assertThat(eventsOverOneMinute(second -> detectWithFreeBytes(second, 500)))
                .extracting(HistoryEvent::code)
                .containsExactly(HistoryEvent.DISK_SPACE_RECOVERED);
    }

    @Test
    void shouldRecordWhenMemberStopsAndResumesResponding() {
        List<HistoryEvent> events = eventsOverOneMinute(
                second -> detectWithSilentMember(second, second > 10 && second < 30 ? (second - 10) * 1000L : 0L));

        assertThat(events)
                .containsExactly(
                        HistoryEvent.of(at(10), HistoryEvent.MEMBER_SILENT, "member", "node2"),
                        HistoryEvent.of(at(30), HistoryEvent.MEMBER_BACK, "member", "node2"));
    }

    @Test
    void shouldNotBackdateUnresponsiveMemberToBeforeThisNodeBecameLeader() {
        assertThat(eventsOverOneMinute(second -> detectWithSilentMember(second, (second + 600) * 1000L)))
                .containsExactly(HistoryEvent.of(at(0), HistoryEvent.MEMBER_SILENT, "member", "node2"));
    }

    /** A node without known peers is usually joining, so it may wait 25 seconds longer before an event is recorded. */
    @Test
    void shouldRecordOnlyALongWaitForALeaderIfNoPeersAreKnown() {
        ClusterEventDetector detector = new ClusterEventDetector(member -> Optional.empty());

        assertThat(eventsOverOneMinute(second -> detector.detect(at(second), second == 20, List.of())))
                .containsExactly(HistoryEvent.of(at(21), HistoryEvent.NO_LEADER, "silent", ""));
    }

    @Test
    void shouldNotReportMemberAsUnresponsiveAfterLocalPause() {
        detectWithSilentMember(0, 0L);

        assertThat(detectWithSilentMember(70, 70_000L)).isEmpty();
    }

    @Test
    void shouldReportMemberThatNeverRespondedToThisLeader() {
        assertThat(eventsOverOneMinute(second -> detectWithSilentMember(second, null)))
                .containsExactly(
                        HistoryEvent.of(at(0), HistoryEvent.MEMBER_SILENT, "member", "node2", "reached", false));
    }

    @Test
    void shouldReportDeletedFilesOnceEvenIfNodeLeavesLater() {
        ProblemDetector detector = new ProblemDetector();
        List<HistoryEvent> events = eventsOverOneMinute(second -> detector.detect(
                at(second),
                List.of(new HealthProblem(
                        second < 9 ? HealthProblem.FILES_MISSING : HealthProblem.FILES_DELETED, ""))));

        assertThat(events).extracting(HistoryEvent::code).containsExactly(HistoryEvent.FILES_GONE);
    }

    @Test
    void shouldRecordSustainedSlowFsyncsButNotOneSlowFsync() {
        SlowFsyncDetector detector = new SlowFsyncDetector();

        assertThat(eventsOverOneMinute(second -> {
                    int millis =
                            second == 2 || (second >= 20 && second < 40 && second != 30) ? 300 : second < 15 ? 0 : 2;
                    return detector.detect(at(second), Duration.ofMillis(millis)).stream()
                            .toList();
                }))
                .containsExactly(
                        HistoryEvent.of(at(20), HistoryEvent.FSYNC_SLOW, "threshold_ms", 100),
                        HistoryEvent.of(at(40), HistoryEvent.FSYNC_NORMAL));
    }

    /** The events are slow, normal and slow again. After that, the disk would have to stay fast for ten minutes. */
    @Test
    void shouldNotFillTheHistoryWithAFlappingDisk() {
        SlowFsyncDetector detector = new SlowFsyncDetector();

        assertThat(IntStream.range(0, 7200)
                        .mapToObj(second -> detector.detect(at(second), Duration.ofMillis(second % 30 < 10 ? 300 : 2)))
                        .flatMap(Optional::stream))
                .hasSize(3);
    }

    @Test
    void shouldRecordSilentMembersWhileLeaderlessAndLaterRemovals() {
        ClusterEventDetector detector = new ClusterEventDetector(member -> Optional.of(at(49)));

        assertThat(eventsOverOneMinute(second -> {
                    List<PeerStats> peers = List.of(
                            new PeerStats("node2", null, null, 0, second, 0, 0, 0, true),
                            new PeerStats("spare", null, null, 0, 7, 0, 0, 0, false),
                            new PeerStats("node3", null, null, 0, 7, 0, 0, 0, true));
                    boolean hasLeader = second != 3 && (second < 10 || second >= 30);
                    return detector.detect(at(second), hasLeader, peers.subList(0, second < 50 ? 3 : 2));
                }))
                .containsExactly(
                        HistoryEvent.of(at(10), HistoryEvent.NO_LEADER, "silent", "node3,"),
                        HistoryEvent.of(at(30), HistoryEvent.LEADER_FOUND),
                        HistoryEvent.of(at(50), HistoryEvent.MEMBER_REMOVED, "member", "node3"));
    }

    @Test
    void shouldRecordNoRemovalWhileANewNodeReplaysOldConfigurations() {
        Map<String, Instant> earlierRemovals = Map.of("node2", at(-5));
        ClusterEventDetector detector =
                new ClusterEventDetector(member -> Optional.ofNullable(earlierRemovals.get(member)));
        List<PeerStats> peers = List.of(
                new PeerStats("node2", null, null, 0, 0, 0, 0, 0, true),
                new PeerStats("node3", null, null, 0, 0, 0, 0, 0, true));

        assertThat(eventsOverOneMinute(second -> detector.detect(at(second), true, second == 2 ? List.of() : peers)))
                .isEmpty();
    }

    @Test
    void shouldRecordTheStartAndEndOfAProblemWithItsCode() {
        ProblemDetector detector = new ProblemDetector();

        assertThat(eventsOverOneMinute(second ->
                        detector.detect(at(second), diskStallIf(second >= 10 && second < 40 && second != 20))))
                .containsExactly(
                        HistoryEvent.of(at(10), HistoryEvent.PROBLEM_BEGAN, "problem", "DISK_STALLED"),
                        HistoryEvent.of(at(40), HistoryEvent.PROBLEM_ENDED, "problem", "DISK_STALLED"));
    }

    /** The events are five starts and four ends. After its fifth start, a problem ends only after ten quiet minutes. */
    @Test
    void shouldNotFillTheHistoryWithAFlappingProblem() {
        ProblemDetector detector = new ProblemDetector();

        assertThat(IntStream.range(0, 7200)
                        .mapToObj(second -> detector.detect(at(second), diskStallIf(second % 30 < 10)))
                        .flatMap(List::stream))
                .hasSize(9);
        assertThat(detector.finish()).extracting(HistoryEvent::time).containsExactly(at(7180));
    }

    @Test
    void shouldRecordWhenACertificateExpires() {
        ProblemSampler sampler = new ProblemSampler(List::of, () -> Optional.of(at(30)), List::of);
        ProblemDetector detector = new ProblemDetector();

        assertThat(eventsOverOneMinute(second -> detector.detect(at(second), sampler.sample(at(second), false))))
                .containsExactly(HistoryEvent.of(at(31), HistoryEvent.PROBLEM_BEGAN, "problem", "CERTIFICATE_EXPIRED"));
    }

    @Test
    void shouldRecordABackupsLagAndItsFirstErrorWithoutTheLocation() {
        BackupPosition position = new BackupPosition(new UUID(0, 1), "main", new UUID(0, 2), 1, 7, 0, 7, 10_000);
        ProblemDetector detector = new ProblemDetector();

        List<HistoryEvent> events = eventsOverOneMinute(second -> {
            String error = second < 30 ? null : "/srv/repo/" + second + ": No space left on device";
            BackupPositionStatus status =
                    new BackupPositionStatus(position.withLastError(error), 90_000 + second * 1000L, true, true);
            return detector.detect(
                    at(second),
                    new ProblemSampler(List::of, Optional::empty, () -> List.of(status)).sample(at(second), true));
        });

        assertThat(events).extracting(event -> event.details().get("lag_ms")).containsExactly("90000", "120000");
        assertThat(events.get(1).details()).containsEntry("error", "[location]: No space left on device");
    }

    private static List<HealthProblem> diskStallIf(boolean isStalled) {
        return isStalled ? List.of(new HealthProblem(HealthProblem.DISK_STALLED, "")) : List.of();
    }

    private List<HistoryEvent> detectWithFreeBytes(int second, long free) {
        List<HealthProblem> problems =
                free < RESERVE ? List.of(new HealthProblem(HealthProblem.NO_SPACE, "")) : List.of();
        return eventDetector.detect(at(second), problems, () -> new DiskStats(free, 1000, RESERVE), List.of());
    }

    private List<HistoryEvent> detectWithSilentMember(int second, Long silentMillis) {
        PeerStats member = new PeerStats("node2", 0L, silentMillis, 0, silentMillis == null ? 0 : 1, 0, 0, 0, true);
        return eventDetector.detect(at(second), List.of(), () -> null, List.of(member));
    }

    private static List<HistoryEvent> eventsOverOneMinute(IntFunction<List<HistoryEvent>> detectAtSecond) {
        List<HistoryEvent> events = new ArrayList<>();
        for (int second = 0; second < 60; second++) {
            events.addAll(detectAtSecond.apply(second));
        }
        return events;
    }

    private static Instant at(int second) {
        return Instant.parse("2026-01-02T03:04:00Z").plusSeconds(second);
    }
}
