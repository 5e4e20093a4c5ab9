package io.raftkv.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code packaging/prerequisites} and {@code packaging/verify} with fakes for the programs that they call. */
final class SetupScriptsTest {
    private static final Path PREREQUISITES = Path.of("../packaging/prerequisites");

    @TempDir
    private Path home;

    private record Result(int status, String output) {}

    @Test
    void shouldNameMissingPackagesForAptAndDnfWithoutRoot() throws Exception {
        fake("bin/id", "echo 1000");

        Result result = run(PREREQUISITES, "test", Map.of("PATH", home + "/bin"));

        assertThat(result.status()).isOne();
        assertThat(result.output())
                .containsPattern("apt-get install default-jdk-headless maven .*procps ")
                .containsPattern("dnf install java-25-openjdk-devel maven .*procps-ng ");
    }

    @Test
    void shouldNameTheJdkThatMatchesAnInstalledRuntime() throws Exception {
        fake("bin/id", "echo 1000");
        fake("bin/java", "echo java.base@21.0.9");

        assertThat(run(PREREQUISITES, "build", fakesFirst()).output()).contains("install openjdk-21-jdk-headless");
    }

    @Test
    void shouldReportOutdatedJavaHome() throws Exception {
        fake("bin/java", "echo java.base@11.0.2");

        Result result = run(PREREQUISITES, "build", Map.of("PATH", home + "/bin", "JAVA_HOME", home.toString()));

        assertThat(result.status()).isOne();
        assertThat(result.output()).startsWith("JAVA_HOME is " + home);
    }

    @Test
    void shouldReportRetriedTestsAndMissingHistoryAfterFailedSystemRun() throws Exception {
        fake("bin/id", "echo 0");
        fake("packaging/prerequisites", "true");
        fake("bin/mvn", """
                mkdir -p ctl/target/failsafe-reports
                cat >ctl/target/failsafe-reports/TEST-SomeIT.xml <<END
                  <testcase name="steady" classname="SomeIT" time="1"/>
                  <testcase name="flaky" classname="SomeIT" time="1">
                    <flakyFailure message="once"/>
                  </testcase>
                  <testcase name="old" classname="SomeIT" time="1">
                    <skipped/>
                  </testcase>
                END
                echo BUILD FAILURE
                exit 3
                """);
        Path verify = Files.copy(Path.of("../packaging/verify"), home.resolve("packaging/verify"));

        Result result = run(verify, "--system", fakesFirst());

        assertThat(result.status()).isEqualTo(3);
        assertThat(result.output())
                .containsSubsequence(
                        "BUILD FAILURE",
                        "RETRIED, and passed: SomeIT.flaky",
                        "SKIPPED: SomeIT.old",
                        "history is missing")
                .doesNotContain("steady");
    }

    private Map<String, String> fakesFirst() {
        return Map.of("PATH", home + "/bin:" + System.getenv("PATH"));
    }

    private void fake(String name, String script) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private static Result run(Path script, String argument, Map<String, String> environment) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(script.toString(), argument).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().putAll(environment);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output);
    }
}
