package io.raftkv.ctl.base.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TimeRangeTest {
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

    private static Instant at(String dayAndTime) {
        return LocalDateTime.parse("2026-" + dayAndTime).atZone(BERLIN).toInstant();
    }

    private static TimeRange parse(String now, String since, String until) {
        return TimeRange.parse(since, until, Duration.ofHours(24), at(now), BERLIN);
    }

    @ParameterizedTest
    @CsvSource({
        "12-17T09:00, 02:00, 03:00, 12-17T02:00, 12-17T03:00",
        "12-17T09:00, 2am, 3 AM, 12-17T02:00, 12-17T03:00",
        "12-17T09:00, 02:00Z, 03:00 UTC, 12-17T03:00, 12-17T04:00",
        "12-17T02:30, 02:00, 03:00, 12-17T02:00, 12-17T02:30",
        "12-17T01:00, 02:00, 03:00, 12-16T02:00, 12-16T03:00",
        "12-17T02:30, 23:00, 01:00, 12-16T23:00, 12-17T01:00",
        "12-17T00:30, 23:00, 01:00, 12-16T23:00, 12-17T00:30",
        "12-17T23:30, 23:00, 01:00, 12-16T23:00, 12-17T01:00",
        "12-17T23:45, yesterday 23:00, 23:30, 12-16T23:00, 12-16T23:30",
        "12-17T09:00, 2026-12-01 02:00, 03:00, 12-01T02:00, 12-01T03:00",
        "12-17T09:00, 02:00, 2026-12-01 03:00, 12-01T02:00, 12-01T03:00",
        "12-17T09:00, 3d, 03:00, 12-14T09:00, 12-17T03:00",
        "12-17T09:00, 2h ago, now, 12-17T07:00, 12-17T09:00",
        "12-17T09:00, 2026-12-01, 1.12.2026, 12-01T00:00, 12-02T00:00",
        "12-17T09:00, yesterday, , 12-16T00:00, 12-17T09:00",
        "12-17T09:00, , 03:00, 12-16T03:00, 12-17T03:00",
        "12-17T09:00, , , 12-16T09:00, 12-17T09:00",
        "12-17T09:00, 2026-12-17T01:00:00.000Z, 2026-12-17T03:00:00+01:00, 12-17T02:00, 12-17T03:00",
        "03-29T09:00, 02:30, 04:00, 03-29T03:00, 03-29T04:00"
    })
    void shouldParseSinceAndUntil(String now, String since, String until, String start, String end) {
        assertThat(parse(now, since, until)).isEqualTo(new TimeRange(at(start), at(end)));
    }

    @Test
    void shouldCoverBothOccurrencesOfRepeatedDstHour() {
        assertThat(parse("10-25T09:00", "02:00", "02:30").length()).isEqualTo(Duration.ofMinutes(90));
    }

    @ParameterizedTest
    @CsvSource({
        "03:00, 02:00, must be later than --since",
        "1h, 2h, must be later than --since",
        "2027-01-01, , in the future",
        "2026-02-30, , --since: '2026-02-30' is not a valid date",
        "1h, soon, --until: 'soon' is not a time"
    })
    void shouldRejectInvalidTimeRange(String since, String until, String reason) {
        assertThatThrownBy(() -> parse("12-17T09:00", since, until)).hasMessageContaining(reason);
    }
}
