package io.raftkv.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ValueParsersTest {
    @ParameterizedTest
    @CsvSource({
        "1048576,1048576",
        "64MiB,67108864",
        "20 MiB,20971520",
        "20MB,20000000",
        "20mb,20000000",
        "512M,536870912",
        "512Mi,536870912",
        "1.5G,1610612736",
        "2TB,2000000000000",
        "0,0"
    })
    void shouldParseHumanReadableSizes(String text, long bytes) {
        assertThat(ValueParsers.sizeBytes(text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource({
        "0,0",
        "10ms,10",
        "30 s,30000",
        "30sec,30000",
        "5m,300000",
        "5min,300000",
        "5 minutes,300000",
        "1h30m,5400000",
        "1h 30min,5400000",
        "2 Hours,7200000",
        "1d,86400000"
    })
    void shouldParseHumanReadableDurations(String text, long millis) {
        assertThat(ValueParsers.duration(text)).isEqualTo(Duration.ofMillis(millis));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "MiB", "1.5", "1,5GiB", "-1", "64 MiB or so", "5 parsecs"})
    void shouldRejectInvalidSize(String text) {
        assertThatThrownBy(() -> ValueParsers.sizeBytes(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("'" + text + "' is not a ");
    }

    /** {@code 5M} is a month for some programs and a minute for others. */
    @ParameterizedTest
    @ValueSource(strings = {"", "5", "5M", "1h30", "s", "-1s", "5 parsecs"})
    void shouldRejectInvalidDuration(String text) {
        assertThatThrownBy(() -> ValueParsers.duration(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("'" + text + "' is not a duration");
    }
}
