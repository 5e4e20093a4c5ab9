package io.raftkv.node.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.datadir.RevisionFloor;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the epoch of a restore that replaces data. All times are seconds from now. */
final class EpochGeneratorTest {
    private static final long NOW = 1_800_000_000L;

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "revisions behind the clock, -1, -1, 0",
        "revisions ahead of the clock, -60, 5000, 0",
        "too few unused epochs for four steps, -1, 5000, 3",
        "a clock that is a year behind, -60, 31536000, 31536001"
    })
    void shouldFollowTheClockUnlessTheFloorIsOutOfReach(String name, long backup, long floor, long expected) {
        long epoch =
                EpochGenerator.next(NOW + backup, Instant.ofEpochSecond(NOW), new RevisionFloor((NOW + floor) << 21));

        assertThat(epoch - NOW).isEqualTo(expected);
    }
}
