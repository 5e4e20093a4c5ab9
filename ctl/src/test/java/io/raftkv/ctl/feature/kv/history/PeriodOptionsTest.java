package io.raftkv.ctl.feature.kv.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.testing.CtlRun;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class PeriodOptionsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --since 1h                        | no keys were given
            k                                 | --since or --since-index
            k --since 42                      | --since-index 42
            k --since soon                    | is not a time
            k --since 2999-01-01T00:00:00Z    | in the future
            k --since 1h --until 2h           | --since is after --until
            k --since 1h --since-index 4      | only one of
            k --since-index 0                 | at least 1
            k --since-index 5 --until-index 4 | is after --until-index
            """)
    void shouldRejectAnInvalidSelection(String arguments, String message, @TempDir Path home) {
        for (String command : List.of("kv diff ", "kv undo ")) {
            CtlRun run = CtlRun.with(home).run((command + arguments).split(" "));

            assertThat(run.code()).isEqualTo(ExitCode.USAGE);
            assertThat(run.err()).contains(message);
        }
    }

    @Test
    void shouldCoverTheWholeSecondOrDay() {
        assertThat(bounds("2020-01-02T01:26:37Z"))
                .isEqualTo(new PeriodBounds(
                        new RestoreTarget.AtTime(Instant.parse("2020-01-02T01:26:36.999Z")),
                        new RestoreTarget.AtTime(Instant.parse("2020-01-02T01:26:37.999Z"))));
        assertThat(bounds("today").after()).isEqualTo(RestoreTarget.LATEST);
    }

    private static PeriodBounds bounds(String time) {
        return CommandLine.populateCommand(new PeriodOptions(), "--since", time, "--until", time)
                .bounds();
    }
}
