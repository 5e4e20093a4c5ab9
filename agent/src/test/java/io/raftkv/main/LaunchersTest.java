package io.raftkv.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.MalformedInputException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the launcher scripts of the agent and raftkvctl with a fake {@code java}, and checks the JVM's arguments. */
final class LaunchersTest {
    private static final Pattern CD = Pattern.compile("(^|[\\s(;&|])cd [^/]");
    private static final Pattern CD_WITHOUT_SEARCH = Pattern.compile("CDPATH='' cd ");

    @TempDir
    Path directory;

    /** With an exported {@code CDPATH}, {@code cd} could enter another installation, and would print its path. */
    @ParameterizedTest
    @ValueSource(strings = {"src/main/dist/bin/raftkv-agent", "../ctl/src/main/dist/bin/raftkvctl"})
    void shouldFindOwnFilesRegardlessOfCdpath(Path launcher) throws Exception {
        Files.createDirectories(directory.resolve("elsewhere/dist/bin"));

        String commandLine =
                start(launcher, "CDPATH", directory.resolve("elsewhere").toString());

        assertThat(commandLine)
                .contains(directory.toRealPath().resolve("here/dist/lib").toString())
                .doesNotContain("elsewhere");
    }

    @ParameterizedTest
    @ValueSource(strings = {"src/main/dist/bin/raftkv-agent", "../ctl/src/main/dist/bin/raftkvctl"})
    void shouldShowHelpWithoutColorsOnDumbTerminal(Path launcher) throws Exception {
        assertThat(start(launcher, "TERM", "dumb")).contains(" -Dpicocli.ansi=false ");
        assertThat(start(launcher, "TERM", "xterm")).doesNotContain("picocli.ansi");
    }

    @ParameterizedTest
    @ValueSource(strings = {"src/main/dist/bin/raftkv-agent", "../ctl/src/main/dist/bin/raftkvctl"})
    void shouldKeepTemporaryFilesInTmpdirIfItIsUsable(Path launcher) throws Exception {
        Path temporary = directory.resolve("with space");
        assertThat(start(launcher, "TMPDIR", temporary.toString())).contains(" -Djava.io.tmpdir=/tmp ");

        Files.createDirectory(temporary);

        assertThat(start(
                        launcher,
                        Map.of("TMPDIR", temporary.toString()),
                        "#!/bin/sh\nprintf '<%s>' \"$@\"\n",
                        List.of(),
                        0))
                .contains("<-Djava.io.tmpdir=" + temporary + ">");
        assertThat(start(launcher, "JAVA_TOOL_OPTIONS", "-Djava.io.tmpdir=/chosen"))
                .doesNotContain("java.io.tmpdir");
    }

    /** Java 8 is the default on RHEL 8. The launcher may skip it on the PATH, but not in {@code JAVA_HOME}. */
    @ParameterizedTest
    @ValueSource(strings = {"src/main/dist/bin/raftkv-agent", "../ctl/src/main/dist/bin/raftkvctl"})
    void shouldSearchForNewerJavaAndReportRequiredVersion(Path launcher) throws Exception {
        Files.writeString(
                Files.createDirectories(directory.resolve("jdk")).resolve("release"), "JAVA_VERSION=\"1.8.0_402\"\n");
        String old = directory.resolve("jdk/bin") + ":" + System.getenv("PATH");

        assertThat(start(launcher, Map.of("JAVA_HOME", "", "PATH", old), "#!/bin/sh\necho too old\n", List.of(), 1))
                .as("this host's real Java runs, and fails because the directory has no JARs")
                .contains("io.raftkv.")
                .doesNotContain("too old");
        assertThat(start(launcher, Map.of(), "#!/bin/sh\necho ran\n", List.of(), 1))
                .contains("jdk/bin/java is too old: install Java 17 or later");
    }

    @ParameterizedTest
    @ValueSource(strings = {"src/main/dist/bin/raftkv-agent", "../ctl/src/main/dist/bin/raftkvctl"})
    void shouldReportWrongJavaHomeAndCommentInJavaOpts(Path launcher) throws Exception {
        assertThat(start(launcher, Map.of("JAVA_HOME", "/opt/removed-jdk"), "#!/bin/sh\n", List.of(), 1))
                .contains("JAVA_HOME is '/opt/removed-jdk'");
        assertThat(start(launcher, Map.of("JAVA_OPTS", "-Xmx2g # since May"), "#!/bin/sh\n", List.of(), 1))
                .contains("JAVA_OPTS contains a comment");
    }

    /** Field 41 of {@code /proc/self/stat} is the scheduling policy: 3 is SCHED_BATCH, and 5 is SCHED_IDLE. */
    @ParameterizedTest
    @CsvSource({"--other, 3", "--idle, 5"})
    void shouldUseBatchSchedulingUnlessAnotherPolicyIsSet(String chosen, String policy) throws Exception {
        String stat = start(
                Path.of("src/main/dist/bin/raftkv-agent"),
                Map.of(),
                "#!/bin/sh\nexec cat /proc/self/stat\n",
                List.of("chrt", chosen, "0"),
                0);

        assertThat(stat.strip().split(" ")[40]).isEqualTo(policy);
    }

    /** The packaged service's umask of 027 admits the group raftkv. */
    @ParameterizedTest
    @CsvSource({"022, 0077", "002, 0077", "027, 0027", "077, 0077"})
    void shouldCreateNoFileThatOtherUsersCanRead(String inherited, String used) throws Exception {
        assertThat(start(
                        Path.of("src/main/dist/bin/raftkv-agent"),
                        Map.of(),
                        "#!/bin/sh\numask\n",
                        List.of("sh", "-c", "umask " + inherited + "; exec \"$@\"", "sh"),
                        0))
                .isEqualToIgnoringNewLines(used);
    }

    @Test
    void shouldNotAddASecondGarbageCollectorToOfflineCommands() throws Exception {
        String commandLine = start(
                Path.of("src/main/dist/bin/raftkv-agent"),
                Map.of("JAVA_OPTS", "-XX:+UseG1GC"),
                "#!/bin/sh\necho \"$@\"\n",
                List.of("sh", "-c", "\"$@\" offline hash", "sh"),
                0);

        assertThat(commandLine).contains("UseG1GC").doesNotContain("UseSerialGC");
    }

    @ParameterizedTest
    @CsvSource({
        "JAVA_OPTS, -XX:MinHeapFreeRatio=60",
        "JAVA_TOOL_OPTIONS, -XX:MaxHeapFreeRatio=10",
        "JAVA_OPTS, -Xminf0.6"
    })
    void shouldNotContradictOperatorsHeapFreeRatio(String variable, String option) throws Exception {
        Path launcher = Path.of("src/main/dist/bin/raftkv-agent");
        String[] defaults = {"-XX:MinHeapFreeRatio=20", "-XX:MaxHeapFreeRatio=40"};

        assertThat(start(launcher, variable, "")).contains(defaults);
        assertThat(start(launcher, variable, option))
                .contains("-XX:G1PeriodicGCInterval=")
                .doesNotContain(defaults);
    }

    @ParameterizedTest
    @CsvSource({"17.0.8, false", "21.0.1, false", "25.0.3, true"})
    void shouldTrimNativeHeapOnlyIfJavaSupportsIt(String version, boolean trims) throws Exception {
        Files.writeString(
                Files.createDirectories(directory.resolve("jdk")).resolve("release"),
                "JAVA_VERSION=\"" + version + "\"\n");

        String commandLine = start(Path.of("src/main/dist/bin/raftkv-agent"), "JAVA_OPTS", "");

        assertThat(commandLine.contains("-XX:TrimNativeHeapInterval=")).isEqualTo(trims);
    }

    /** Java 25.0.3 would accept an outdated cache, and run the previous version's classes. */
    @ParameterizedTest
    @ValueSource(strings = {"raftkv-agent-1.2.0.jar", "raftkv-core-1.2.0.jar"})
    void shouldUseAotCacheOnlyWithMatchingJar(String jarName) throws Exception {
        Path launcher = Path.of("src/main/dist/bin/raftkv-agent");
        Files.writeString(
                Files.createDirectories(directory.resolve("jdk")).resolve("release"), "JAVA_VERSION=\"25.0.3\"\n");
        Path jar = Files.createDirectories(directory.resolve("here/dist/lib")).resolve(jarName);
        FileTime packaged = Files.getLastModifiedTime(Files.writeString(jar, "first"));
        assertThat(start(launcher, "JAVA_OPTS", "")).contains("raftkv-agent.jsa");

        String cache = start(launcher, Map.of(), "", List.of("sh", "-c", "\"$@\" --cache-file", "sh"), 0)
                .strip();
        Files.writeString(Path.of(cache), "made");
        assertThat(start(launcher, "JAVA_OPTS", ""))
                .contains("-XX:AOTCache=" + cache)
                .doesNotContain(".jsa");
        assertThat(start(launcher, "JAVA_OPTS", "-Xshare:off"))
                .as("Java refuses to start with both")
                .doesNotContain("AOTCache");

        Files.setLastModifiedTime(Files.writeString(jar, "other"), packaged);
        assertThat(start(launcher, "JAVA_OPTS", "")).doesNotContain("AOTCache");
    }

    /** A Java update breaks a running JVM's jspawnhelper, so commands that run for months must fork instead. */
    @ParameterizedTest
    @CsvSource({"backup follow, true", "kv watch a/ -- reload, true", "lock a -- watch date, false"})
    void shouldNotDependOnJspawnhelperInCommandsThatOutliveAJavaUpdate(String arguments, boolean forks)
            throws Exception {
        String commandLine = start(
                Path.of("../ctl/src/main/dist/bin/raftkvctl"),
                Map.of(),
                "#!/bin/sh\necho \"$@\"\n",
                List.of("sh", "-c", "\"$@\" " + arguments, "sh"),
                0);

        assertThat(commandLine.contains("launchMechanism=FORK")).isEqualTo(forks);
    }

    /** Runs the launcher with one environment variable, and returns the arguments that it passes to Java. */
    private String start(Path launcher, String variable, String value) throws Exception {
        return start(launcher, Map.of(variable, value), "#!/bin/sh\necho \"$@\"\n", List.of(), 0);
    }

    /**
     * Runs a copy of the launcher in {@code here/dist}, checks its exit status, and returns its output.
     *
     * @param fakeJava the script that replaces {@code java}
     * @param wrapper a command that receives the launcher's command line as its arguments
     */
    private String start(
            Path launcher, Map<String, String> environment, String fakeJava, List<String> wrapper, int exitStatus)
            throws Exception {
        Path bin = Files.createDirectories(directory.resolve("here/dist/bin"));
        Files.copy(launcher, bin.resolve("launcher"), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(
                Path.of("core/src/main/dist/lib/launcher.sh"),
                Files.createDirectories(bin.resolveSibling("lib")).resolve("launcher.sh"),
                StandardCopyOption.REPLACE_EXISTING);
        Path program = Files.createDirectories(directory.resolve("jdk/bin")).resolve("java");
        Files.writeString(program, fakeJava);
        assertThat(program.toFile().setExecutable(true)).isTrue();

        List<String> command = new ArrayList<>(wrapper);
        command.addAll(List.of("sh", "dist/bin/launcher"));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.resolve("here").toFile())
                .redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", directory.resolve("jdk").toString());
        builder.environment().putAll(environment);
        Process process = builder.start();
        String commandLine = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(commandLine).isEqualTo(exitStatus);
        return commandLine;
    }

    @Test
    void shouldDisableCdpathInEveryScriptThatUsesRelativeCd() throws IOException {
        List<Path> scripts = new ArrayList<>();
        for (String root : List.of("../packaging", "src/main", "core/src/main", "docs", "../ctl/src/main")) {
            try (Stream<Path> files = Files.walk(Path.of(root))) {
                files.filter(Files::isRegularFile)
                        .filter(LaunchersTest::isScript)
                        .forEach(scripts::add);
            }
        }

        assertThat(scripts).hasSizeGreaterThan(10).allSatisfy(script -> {
            String text = Files.readString(script);
            String rest = CD_WITHOUT_SEARCH.matcher(text).replaceAll("");
            if (!text.contains("\nunset CDPATH\n")) {
                assertThat(CD.matcher(rest).find()).as("cd in %s", script).isFalse();
            }
        });
    }

    private static boolean isScript(Path file) {
        try {
            return file.toString().endsWith(".sh") || Files.readString(file).startsWith("#!");
        } catch (MalformedInputException binary) {
            return false;
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }
}
