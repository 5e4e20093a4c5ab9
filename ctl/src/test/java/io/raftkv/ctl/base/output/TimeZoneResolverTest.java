package io.raftkv.ctl.base.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests values of the {@code TZ} variable that the C library accepts but Java does not interpret in the same way. */
final class TimeZoneResolverTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({
        "'CET-1CEST,M3.5.0,M10.5.0/3', Europe/Berlin",
        "'AEST-10AEDT,M10.1.0,M4.1.0/3', Australia/Sydney",
        "'IST-1GMT0,M10.5.0,M3.5.0/1', Europe/Dublin",
        "'<+0330>-3:30<+0430>,J80/24,J264/24', Asia/Tehran",
        "EST5EDT, America/New_York",
        "GMT+3, -03:00",
        "'', UTC"
    })
    void shouldApplyAPosixRule(String variable, String zone) throws IOException {
        assertSameOffsets(variable, zone);
    }

    @Test
    void shouldReadALinkedOrCopiedZoneFile() throws IOException {
        Path named = Files.createFile(
                Files.createDirectories(directory.resolve("zoneinfo/Europe")).resolve("Berlin"));
        Path copy = Files.writeString(directory.resolve("copy"), "TZif2\0\nCET-1CEST,M3.5.0,M10.5.0/3\n");

        assertSameOffsets(":" + Files.createSymbolicLink(directory.resolve("localtime"), named), "Europe/Berlin");
        assertSameOffsets(copy.toString(), "Europe/Berlin");
    }

    @Test
    void shouldLeaveNamesToJavaAndRejectAnInvalidRule() throws IOException {
        assertThat(TimeZoneResolver.of("Etc/GMT+3")).isEmpty();
        assertThatThrownBy(() -> TimeZoneResolver.of("CET-1CEST,M3")).hasMessageContaining("not a valid POSIX rule");
    }

    private static void assertSameOffsets(String variable, String expected) throws IOException {
        ZoneId zone = TimeZoneResolver.of(variable).orElseThrow().toZoneId();
        for (LocalDateTime time = LocalDateTime.of(2021, 1, 1, 0, 0);
                time.getYear() == 2021;
                time = time.plusHours(1)) {
            assertThat(zone.getRules().getValidOffsets(time))
                    .isEqualTo(ZoneId.of(expected).getRules().getValidOffsets(time));
        }
    }
}
