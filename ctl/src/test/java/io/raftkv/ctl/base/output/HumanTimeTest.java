package io.raftkv.ctl.base.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class HumanTimeTest {
    private static final Instant NOW = Instant.parse("2026-12-17T12:00:00Z");
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

    @ParameterizedTest
    @CsvSource({
        "2026-12-17T02:00:00Z, 2026-12-17T02:00:00Z",
        "2026-12-17T02:00:00.123Z, 2026-12-17T02:00:00.123Z",
        "2026-12-17T02:00+02:00, 2026-12-17T00:00:00Z",
        "2026-12-17 02:00:00 +02:00, 2026-12-17T00:00:00Z",
        "2026-12-17 03:00, 2026-12-17T02:00:00Z",
        "2026-07-17T03:00:05, 2026-07-17T01:00:05Z",
        "2h ago, 2026-12-17T10:00:00Z",
        "1h 30m ago, 2026-12-17T10:30:00Z",
        "3d AGO, 2026-12-14T12:00:00Z",
        "2026-12-21 15:00 +0100, 2026-12-21T14:00:00Z",
        "2026-12-21 15:00+01, 2026-12-21T14:00:00Z",
        "2026-12-21 15:00 UTC, 2026-12-21T15:00:00Z",
        "2026-12-21t15:00:00z, 2026-12-21T15:00:00Z",
        "2h, 2026-12-17T10:00:00Z",
        "now, 2026-12-17T12:00:00Z",
        "Today, 2026-12-16T23:00:00Z",
        "2026-12-01, 2026-11-30T23:00:00Z",
        "01:25:20 UTC, 2026-12-17T01:25:20Z",
        "01:25:20.25+02:00, 2026-12-16T23:25:20.250Z",
        "2am, 2026-12-17T01:00:00Z",
        "yesterday 3pm UTC, 2026-12-16T15:00:00Z",
        "1 h 30 min, 2026-12-17T10:30:00Z",
        "4W, 2026-11-19T12:00:00Z",
        "9:05, 2026-12-17T08:05:00Z",
        "14:30, 2026-12-16T13:30:00Z",
        "today 03:00, 2026-12-17T02:00:00Z",
        "yesterday 14:30:05, 2026-12-16T13:30:05Z",
        "1.2.2026 9:30, 2026-02-01T08:30:00Z",
        "2026-12-01 9:30:05.5, 2026-12-01T08:30:05.500Z",
        "21.12.2026 14:30, 2026-12-21T13:30:00Z",
    })
    void shouldParseCommonTimeFormats(String text, Instant expected) {
        assertThat(HumanTime.parse(text, NOW, BERLIN)).isEqualTo(expected);
        assertThat(TimeRange.start(text, NOW, BERLIN)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "01:26:37, 2026-12-17T00:26:37.999Z",
        "01:26 UTC, 2026-12-17T01:26:59.999Z",
        "2026-12-17T02:00+02:00, 2026-12-17T00:00:59.999Z",
        "2026-12-17T02:00:00.120Z, 2026-12-17T02:00:00.120Z",
        "2026-10-25, 2026-10-25T22:59:59.999Z",
        "2h, 2026-12-17T10:00:00Z"
    })
    void shouldRoundAnEndTimeUpToTheEndOfItsLastGivenUnit(String text, Instant expected) {
        assertThat(HumanTime.parseInclusiveEnd(text, NOW, BERLIN)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "25:00",
                "2026-12-17 3",
                "03:00 +25",
                "2026-13-01T00:00Z",
                "2 years ago",
                "1766000000",
                "999999999999d ago"
            })
    void shouldRejectInvalidTime(String text) {
        assertThatThrownBy(() -> HumanTime.parse(text, NOW, BERLIN)).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @CsvSource({"5min, PT5M", "30 s, PT30S", "1h30m, PT1H30M", "' 2 hours 5 min ', PT2H5M", "1w, PT168H"})
    void shouldReadDurations(String text, Duration expected) {
        assertThat(HumanDuration.parse(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"20MB, 20000000", "20 MiB, 20971520", "512M, 536870912", "5kib, 5120", "7B, 7", "1Gi, 1073741824"})
    void shouldReadSizes(String text, long expected) {
        assertThat(HumanSize.parse(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "5", "5M", "5 apples", "m", "5m x", "99999999999999999999s"})
    void shouldRejectInvalidDuration(String text) {
        assertThatThrownBy(() -> HumanDuration.parse(text)).hasMessageContaining("is not a duration");
    }

    @Test
    void shouldRejectAmbiguousOrNonexistentDstTime() {
        assertThatThrownBy(() -> HumanTime.parse("2026-10-25 02:30", NOW, BERLIN))
                .hasMessageContaining("twice");
        assertThatThrownBy(() -> HumanTime.parse("2026-03-29 02:30", NOW, BERLIN))
                .hasMessageContaining("does not exist");
    }
}
