package io.raftkv.ctl.feature.playground;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the demo from README.md as a new user would, except that the build step is skipped. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("release-processes")
final class DemoIT {
    private static final Path SCRIPT =
            Path.of("../packaging/demo/run").toAbsolutePath().normalize();
    private static final int FILES = 200;
    /** The minimum traffic duration. The client always continues until a write succeeds after the leader is killed. */
    private static final int TRAFFIC_SECONDS = 1;

    private static final int SIGINT_EXIT_CODE = 130;

    /** The script's {@code TMPDIR}, which contains all of its temporary files. */
    @TempDir
    Path temporary;

    private Process demo;

    @AfterEach
    void stopDemo() throws Exception {
        if (demo.isAlive()) {
            demo.destroy();
            demo.waitFor();
        }
    }

    @Test
    void shouldRestoreEveryFileAndReportSuccess() throws Exception {
        demo = start();
        List<String> lines = new ArrayList<>();
        try (BufferedReader output = demo.inputReader()) {
            output.lines().peek(System.out::println).forEach(lines::add);
        }

        assertThat(demo.waitFor()).isZero();
        assertThat(lines).anyMatch(line -> line.startsWith("✓ PASSED"));
        assertNothingIsLeft();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Import every file", "Restore the cluster"})
    void shouldLeaveNothingBehindWhenItIsInterrupted(String step) throws Exception {
        demo = start();
        try (BufferedReader output = demo.inputReader()) {
            String line = output.readLine();
            while (line != null && !line.contains(step)) {
                line = output.readLine();
            }
            assertThat(line).as("the output line that announces the step").isNotNull();

            pressControlC();
            output.lines().forEach(rest -> {});
        }

        assertThat(demo.waitFor()).isEqualTo(SIGINT_EXIT_CODE);
        assertNothingIsLeft();
    }

    private Process start() throws IOException {
        // Start the script as an interactive shell would: as a process group leader, and without ignoring SIGINT as a
        // background job does.
        ProcessBuilder builder = new ProcessBuilder(
                        "env",
                        "--default-signal=INT",
                        "setsid",
                        SCRIPT.toString(),
                        "--no-build",
                        "--files",
                        String.valueOf(FILES),
                        "--traffic",
                        String.valueOf(TRAFFIC_SECONDS))
                .redirectErrorStream(true);
        builder.environment().put("TMPDIR", temporary.toString());
        return builder.start();
    }

    /** Sends SIGINT to the script's whole process group, as a terminal does. */
    private void pressControlC() throws Exception {
        String group = "-" + demo.pid();
        assertThat(new ProcessBuilder("sh", "-c", "kill -s INT -- \"$1\"", "sh", group)
                        .start()
                        .waitFor())
                .isZero();
    }

    private void assertNothingIsLeft() throws Exception {
        assertThat(PlaygroundIT.processesThatMention(temporary)).isEmpty();
        assertThat(temporary).isEmptyDirectory();
    }
}
