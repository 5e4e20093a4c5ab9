package io.raftkv.ctl.promise;

import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the agent and a real cluster still provide everything that scripts could rely on in earlier releases. The
 * baselines and the scenario, {@code tour.txt}, are in {@code src/test/resources/promised}.
 */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
final class PromiseIT {
    private static final Path AGENT =
            Path.of("../agent/target/dist").toAbsolutePath().normalize();

    @TempDir
    private Path home;

    @Test
    void shouldKeepResponsesCompatibleWithEveryRelease() throws Exception {
        Path program = AGENT.resolve("bin/raftkv-agent");
        Set<String> errors = new LinkedHashSet<>();
        Set<String> today = Tour.through(Promised.DIRECTORY.resolve("tour.txt"), program, home, errors::add);
        try {
            Promised.assertKept("cluster.txt", today);
        } catch (AssertionError e) {
            throw new AssertionError(
                    e.getMessage() + "\nThe scenario's errors, most of which are intended:\n"
                            + String.join("\n", errors),
                    e);
        }
    }

    /** Lists the agent's options in a separate process, because its libraries are not on raftkvctl's class path. */
    @Test
    void shouldAcceptCommandLinesOfEveryReleasedAgent() throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin/java").toString(),
                        "-cp",
                        Path.of("target/test-classes") + ":" + AGENT.resolve("lib/*"),
                        CommandLines.class.getName(),
                        AGENT.resolve("bin/raftkv-agent").toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String lines = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Set<String> today = lines.lines().collect(Collectors.toSet());
        Promised.assertKept("raftkv-agent.txt", today);
    }
}
