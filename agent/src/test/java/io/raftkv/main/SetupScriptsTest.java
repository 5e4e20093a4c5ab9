package io.raftkv.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the scripts {@code prerequisites}, {@code build} and {@code verify} in {@code packaging/} with fakes for the
 * programs that they call. The fake Maven prints its arguments, so the output shows which builds and tests would run.
 */
final class SetupScriptsTest {
    private static final Path PREREQUISITES = Path.of("../packaging/prerequisites");
    private static final String ONE_TEST = "<testcase name=\"steady\" classname=\"SomeIT\" time=\"1\"/>";

    /** The Maven goals that appear in the output if a script compiles the project. */
    private static final String BUILD = "clean package";

    private static final Pattern PART_TAG = Pattern.compile("(release|weekly)-[a-z-]+");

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
    void shouldReportTimesFailedTestsAndMissingHistoryAfterFailedSystemRun() throws Exception {
        fakeProject("""
                <testsuite name="SomeIT" time="61.2">
                  <testcase name="steady" classname="SomeIT" time="1"/>
                  <testcase name="broken" classname="SomeIT" time="1">
                    <failure message="always"/>
                  </testcase>
                  <testcase name="old" classname="SomeIT" time="1">
                    <skipped/>
                  </testcase>
                """, 3);

        Result result = verify("--system");

        assertThat(result.status()).isEqualTo(3);
        assertThat(result.output())
                .containsSubsequence(
                        "61 s  SomeIT", "FAILED: SomeIT.broken", "SKIPPED: SomeIT.old", "history is missing")
                .doesNotContain("steady");
    }

    @Test
    void shouldReuseOnlyAnUnchangedBuild() throws Exception {
        fakeProject(ONE_TEST, 0);
        assertThat(verify("--system").output()).as("fresh clone").contains(BUILD);

        fake("ctl/src/source", "first");
        assertThat(verify("").status()).isZero();
        assertThat(verify("--system -Draftkv.seed=1").output())
                .contains("reusing")
                .doesNotContain(BUILD);

        fake("ctl/src/source", "other");
        assertThat(verify("--system").output()).as("changed source").contains(BUILD);

        fake("ctl/target/dist/bin/raftkvctl", "another build");
        assertThat(verify("--system").output()).as("changed output").contains(BUILD);

        verify("-Draftkv.classArchive.skip");
        assertThat(verify("--system").output()).as("partial build").contains(BUILD);
    }

    @Test
    void shouldCompileOnceForAllStepsOfCi() throws Exception {
        fakeProject(ONE_TEST, 0);

        assertThat(verify("").output()).contains(BUILD).doesNotContain("-Plint", "spotless");
        assertThat(build("--lint").output()).containsSubsequence("spotless:check", "-Plint", BUILD);
        assertThat(verify("").output()).doesNotContain(BUILD);
        assertThat(verify("--system").output()).doesNotContain(BUILD);
        assertThat(build("--lint").output())
                .as("Error Prone checks only what is compiled")
                .contains(BUILD);
    }

    @Test
    void shouldReuseAnInstallationsBuildForTheDemoButNotForTheTests() throws Exception {
        fakeProject(ONE_TEST, 0);

        assertThat(build("--trees ctl").output()).containsSubsequence(BUILD, "-Draftkv.trees=ctl");
        assertThat(build("").output()).contains("reusing").doesNotContain("mvn");
        assertThat(verify("").output()).contains(BUILD);
        assertThat(build("").output()).contains("reusing");
    }

    @Test
    void shouldNotReuseAFailedBuild() throws Exception {
        fakeProject(ONE_TEST, 0);
        fake("bin/mvn", "echo failed; exit 1");

        assertThat(build("").status()).isOne();
        assertThat(build("").output()).contains("failed");
    }

    @Test
    void shouldRunEveryTagThatTheSystemTierExcludesEvenAfterAPartFails() throws Exception {
        fakeProject(ONE_TEST, 1);

        Result release = verify("--release");
        Result weekly = verify("--weekly");

        assertThat(List.of(release.status(), weekly.status())).containsOnly(1);
        assertThat(partTags(verify("--system")))
                .isNotEmpty()
                .allSatisfy(tag -> assertThat((tag.startsWith("release") ? release : weekly).output())
                        .contains("-Draftkv.it.tags=" + tag + " "));
        assertThat(release.output())
                .contains("FAILED: packaging/verify --release processes")
                .doesNotContain("weekly");
        assertThat(weekly.output())
                .contains("-Draftkv.rounds=members", "-Draftkv.rounds=lost-node", "-Draftkv.rounds=random")
                .contains("-Draftkv.it.tags=seeded & ", "-Draftkv.unit.tags=seeded");
    }

    @Test
    void shouldDrawAndPrintFreshSeedOnlyOutsideCi() throws Exception {
        fakeProject(ONE_TEST, 0);

        String first = verify("--release processes").output();
        String seed = first.replaceFirst("(?s)^seed: (\\d+).*", "$1");

        assertThat(first).contains("-Draftkv.seed=" + seed + " verify");
        assertThat(verify("--release processes").output()).doesNotContain("seed: " + seed + " ");
        assertThat(verify("--release processes -Draftkv.seed=7").output())
                .contains("seed: 7 ", "-Draftkv.seed=7 verify");
        assertThat(verify("--system").output()).doesNotContain("raftkv.seed");
    }

    @Test
    void shouldLeaveSlowUnitTestsAndPackagesToTheSystemTier() throws Exception {
        fakeProject(ONE_TEST, 0);

        assertThat(verify("").output()).contains("-Draftkv.unit.tags=!slow --projects !packaging verify");
        assertThat(verify("--system").output())
                .contains("-Draftkv.unit.skip=false -Draftkv.unit.tags=slow")
                .doesNotContain("--projects");
        assertThat(verify("--system -Dit.test=SomeIT").output()).doesNotContain("=slow");
    }

    @Test
    void shouldRunSelectedCampaignRounds() throws Exception {
        fakeProject(ONE_TEST, 0);

        Result result = verify("--campaign -7 replace:stalled:none,join:down:resume -Draftkv.extra=1");

        assertThat(result.status()).isZero();
        assertThat(result.output())
                .contains("-Dit.test=LabCampaignIT", "-Draftkv.seed=-7", "-Draftkv.extra=1")
                .contains("-Draftkv.rounds=replace:stalled:none,join:down:resume");
    }

    @Test
    void shouldFailIfNoTestRan() throws Exception {
        fakeProject("", 0);

        Result result = verify("--release hosts");

        assertThat(result.status()).isOne();
        assertThat(result.output()).contains("no tests ran");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"--release lab", "--release soak", "--campaign 1", "--campaign random 1", "--system --release"})
    void shouldRejectInvalidSelectionBeforeBuilding(String arguments) throws Exception {
        fakeProject(ONE_TEST, 0);

        Result result = verify(arguments);

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.output()).hasLineCount(1);
    }

    private static List<String> partTags(Result result) {
        return PART_TAG.matcher(result.output())
                .results()
                .map(MatchResult::group)
                .toList();
    }

    /** The fake Maven prints its arguments. In the verify phase, it writes the report and exits with the status. */
    private void fakeProject(String report, int status) throws IOException {
        fake("bin/id", "echo 0");
        fake("packaging/prerequisites", "true");
        fake("bin/mvn", """
                echo "mvn $*"
                case "$*" in *verify) ;; *) exit 0 ;; esac
                mkdir -p ctl/target/failsafe-reports
                echo '%s' >ctl/target/failsafe-reports/TEST-SomeIT.xml
                exit %d
                """.formatted(report, status));
        for (String script : List.of("packaging/build", "packaging/verify")) {
            Files.copy(Path.of("..", script), home.resolve(script));
        }
    }

    private Result build(String arguments) throws Exception {
        return run(home.resolve("packaging/build"), arguments, fakesFirst());
    }

    private Result verify(String arguments) throws Exception {
        return run(home.resolve("packaging/verify"), arguments, fakesFirst());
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

    private static Result run(Path script, String arguments, Map<String, String> environment) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", "exec \"$0\" " + arguments, script.toString())
                .redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().putAll(environment);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output);
    }
}
