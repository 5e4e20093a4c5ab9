package io.raftkv.past;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.HistoryApi.Event;
import io.raftkv.api.NodeApi.StatsResponse.DiskStats;
import io.raftkv.api.Problem;
import io.raftkv.node.member.ClusterService.PeerFigures;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** What lasts is one event at its start and one at its end, with the times at which it began and ended. */
final class ConditionsTest {
    private static final long RESERVE = 100;

    private Conditions conditions = new Conditions(List.of());

    @Test
    void shouldTellOneShortageOfADiskThatHoversAtItsReserve() {
        List<Event> events = minute(second -> room(second, second >= 10 && second < 40 && second % 5 == 0 ? 99 : 101));

        assertThat(events)
                .containsExactly(
                        Event.of(at(10), Event.ROOM_LOW, "free_bytes", 99, "reserve_bytes", RESERVE),
                        Event.of(at(36), Event.ROOM_BACK, "free_bytes", 101));
    }

    @Test
    void shouldEndAShortageThatAnEarlierProcessHasBegun() {
        conditions = new Conditions(List.of(Event.of(at(-9), Event.ROOM_LOW), Event.of(at(-8), Event.STOPPED)));

        assertThat(minute(second -> room(second, 500))).extracting(Event::code).containsExactly(Event.ROOM_BACK);
    }

    @Test
    void shouldTellWhenAMemberLastAnsweredAndWhenItDoesAgain() {
        List<Event> events = minute(second -> member(second, second > 10 && second < 30 ? (second - 10) * 1000L : 0L));

        assertThat(events)
                .containsExactly(
                        Event.of(at(10), Event.MEMBER_SILENT, "member", "node2"),
                        Event.of(at(30), Event.MEMBER_BACK, "member", "node2"));
    }

    @Test
    void shouldMissAMemberThatHasNeverAnsweredThisLeader() {
        assertThat(minute(second -> member(second, null)))
                .containsExactly(Event.of(at(0), Event.MEMBER_SILENT, "member", "node2"));
    }

    @Test
    void shouldTellOfDeletedFilesOnceAlsoWhenTheNodeLeavesLater() {
        List<Event> events = minute(second -> conditions.look(
                at(second),
                List.of(new Problem(second < 9 ? Problem.FILES_MISSING : Problem.FILES_DELETED, "")),
                () -> null,
                List.of()));

        assertThat(events).extracting(Event::code).containsExactly(Event.FILES_GONE);
    }

    private List<Event> room(int second, long free) {
        List<Problem> problems = free < RESERVE ? List.of(new Problem(Problem.NO_SPACE, "")) : List.of();
        return conditions.look(at(second), problems, () -> new DiskStats(free, 1000, RESERVE), List.of());
    }

    private List<Event> member(int second, Long silentMillis) {
        PeerFigures member = new PeerFigures("node2", 0L, silentMillis, 0, 0, 0, 0, 0);
        return conditions.look(at(second), List.of(), () -> null, List.of(member));
    }

    private static List<Event> minute(IntFunction<List<Event>> look) {
        List<Event> events = new ArrayList<>();
        for (int second = 0; second < 60; second++) {
            events.addAll(look.apply(second));
        }
        return events;
    }

    private static Instant at(int second) {
        return Instant.parse("2026-01-02T03:04:00Z").plusSeconds(second);
    }
}
