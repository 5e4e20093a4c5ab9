package io.raftkv.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.Json;
import io.raftkv.ctl.testing.InstalledJdks;
import io.raftkv.ctl.testing.LiveFiles;
import io.raftkv.disk.TextFileReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/**
 * Runs raftkvctl and the agent on the installed JDKs, with valid, stale and corrupt class data sharing (CDS) archives.
 * The JVM must add no messages to their output, because programs parse it and cron mails it.
 */
@Tag("release-processes")
final class JdkCompatibilityIT {
    private static final Path CTL = Path.of("target/dist").toAbsolutePath();
    private static final Path AGENT =
            Path.of("../agent/target/dist").toAbsolutePath().normalize();

    @TempDir
    private Path home;

    private Path java;
    private String options = "";

    @BeforeEach
    void copyPrograms() throws IOException {
        // The launchers are copied instead of linked, because they find their files relative to their own path.
        for (Path dist : List.of(CTL, AGENT)) {
            Path copy = copyOf(dist);
            Files.createDirectories(copy.resolve("lib"));
            Files.createDirectories(copy.resolve("bin"));
            try (Stream<Path> files = Files.list(dist.resolve("lib"))) {
                for (Path file :
                        (Iterable<Path>) files.filter(each -> !each.toString().matches(".*\\.(jsa|aot)"))::iterator) {
                    Files.createSymbolicLink(copy.resolve("lib").resolve(file.getFileName()), file);
                }
            }
            String program = dist.equals(CTL) ? "raftkvctl" : "raftkv-agent";
            Files.copy(dist.resolve("bin").resolve(program), copy.resolve("bin").resolve(program));
        }
        Files.createSymbolicLink(copyOf(AGENT).resolve("native"), AGENT.resolve("native"));
    }

    private Path ctlArchive() throws Exception {
        return Path.of(ctl("__archive").strip());
    }

    private Path copyOf(Path dist) {
        return home.resolve(dist.equals(CTL) ? "ctl" : "agent");
    }

    @AfterEach
    void stopPlayground() throws Exception {
        ctl("playground", "stop");
    }

    @ParameterizedTest
    @MethodSource("io.raftkv.ctl.testing.InstalledJdks#all")
    void shouldPrintNoJvmMessages(Path found) throws Exception {
        java = found;
        requireQuietStart();
        Files.writeString(ctlArchive(), "made by another Java");
        Files.writeString(copyOf(AGENT).resolve("lib/raftkv-agent.jsa"), "made by another Java");
        requireQuietStart();

        ctl("playground", "start", "--nodes", "1");
        ctl("kv", "put", "key", "value");
        ctl("backup", "create", "backup.tar.gz");
        ctl("restore", "run", "backup.tar.gz", "--data-dir", "restored", "--new-cluster-id", "--yes");
        ctl("backup", "drill", "backup.tar.gz");
        assertThat(Json.mapper()
                        .readTree(ctl("data", "hash", "restored", "-o", "json"))
                        .isObject())
                .isTrue();
        Path log = LiveFiles.walk(home.resolve("state"))
                .filter(file -> file.endsWith("agent.log"))
                .findFirst()
                .orElseThrow();
        assertThat(TextFileReader.read(log).lines()).allMatch(line -> line.matches("\\d{4}-\\d\\d-\\d\\dT.*"));
    }

    /** Uses the newest JDK, because Java 25 and later use an ahead-of-time cache instead of a CDS archive. */
    @Test
    void shouldUseCdsArchiveOnlyWhenCompatible() throws Exception {
        java = InstalledJdks.all().stream()
                .max(Comparator.comparing(InstalledJdks::version))
                .orElseThrow();
        Path lib = copyOf(CTL).resolve("lib");
        run(
                Path.of("/bin/sh"),
                Path.of("src/main/packaging/class-archive").toAbsolutePath().toString(),
                "ctl");
        Path archive = ctlArchive();

        options = "-Xlog:class+load";
        assertThat(ctl("version", "--help")).contains("picocli.CommandLine source: shared objects file");
        for (String other : List.of("-XX:+UseZGC", "-Xshare:off", "-XX:SharedArchiveFile=own.jsa")) {
            options = other;
            requireOnlyTheVersion();
        }

        // Java 25 itself does not notice a changed jar.
        options = "-Xlog:class+load";
        Path jar = lib.resolve("picocli-" + CommandLine.VERSION + ".jar");
        Files.copy(jar.toRealPath(), jar, StandardCopyOption.REPLACE_EXISTING);
        Files.setLastModifiedTime(jar, FileTime.fromMillis(0));
        assertThat(ctl("version", "--help")).contains("picocli.CommandLine source: file:");

        options = "";
        byte[] whole = Files.readAllBytes(archive);
        Files.delete(archive);
        Files.write(ctlArchive(), Arrays.copyOf(whole, whole.length / 2));
        requireOnlyTheVersion();
    }

    /** The build's training run must load the classes for a leadership transfer and for TLS. */
    @Test
    void shouldBuildClassArchiveForAgentStartup() throws Exception {
        java = InstalledJdks.all().stream()
                .max(Comparator.comparing(InstalledJdks::version))
                .orElseThrow();
        assertThat(AGENT.resolve("lib/raftkv-agent.classes"))
                .as("the class list that the build recorded")
                .content()
                .contains("RpcRequests$TimeoutNowResponse", "io/netty/handler/ssl/SslHandler");

        Files.delete(copyOf(AGENT).resolve("lib/raftkv-agent.classes"));

        assertThat(buildArchiveAndLogClassLoading("node")).contains("io.raftkv.main.Main source: shared objects file");
        if (InstalledJdks.version(java) >= 25) {
            assertThat(buildArchiveAndLogClassLoading("best"))
                    .as("a cache is loaded as a whole")
                    .contains("RpcRequests$TimeoutNowResponse source: shared objects file");
        }
        options = "-XX:+UseSerialGC";
        requireQuietStart();
        options = "";
        ctl("playground", "start", "--nodes", "1");
        ctl("kv", "put", "key", "value");
        assertThat(ctl("kv", "get", "key")).startsWith("value");
    }

    /** Builds the agent's archive in the given mode of {@code class-archive}, and returns the class loading log. */
    private String buildArchiveAndLogClassLoading(String mode) throws Exception {
        String script = AGENT.resolve("../../src/main/packaging/class-archive").toString();
        run(Path.of("/usr/bin/env"), "JDK_JAVA_OPTIONS=-Draftkv.rehearsalRequests=500", "bash", script, "agent", mode);
        options = "-Xlog:class+load";
        return run(copyOf(AGENT).resolve("bin/raftkv-agent"), "--version");
    }

    private void requireOnlyTheVersion() throws Exception {
        assertThat(ctl("--version")).as(options).matches("raftkvctl [^\\n]+\\n");
        assertThat(home.resolve("err")).as(options).isEmptyFile();
    }

    private void requireQuietStart() throws Exception {
        assertThat(ctl("--version")).matches("raftkvctl [^\\n]+\\n");
        assertThat(run(copyOf(AGENT).resolve("bin/raftkv-agent"), "--version")).matches("raftkv-agent [^\\n]+\\n");
    }

    private String ctl(String... arguments) throws Exception {
        return run(copyOf(CTL).resolve("bin/raftkvctl"), arguments);
    }

    /** Returns the program's standard output, and fails if it exits with an error or prints a warning. */
    private String run(Path program, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(program.toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectOutput(home.resolve("out").toFile())
                .redirectError(home.resolve("err").toFile());
        builder.environment().put("JAVA_HOME", java.toString());
        builder.environment().put("JAVA_OPTS", options);
        builder.environment()
                .put("RAFTKV_AGENT", copyOf(AGENT).resolve("bin/raftkv-agent").toString());
        // Other tests leave files in /var/tmp, and a drill would report that it removed them.
        builder.environment().put("TMPDIR", home.toString());
        builder.environment().put("XDG_CONFIG_HOME", home.resolve("config").toString());
        builder.environment().put("XDG_STATE_HOME", home.resolve("state").toString());
        int code = builder.start().waitFor();
        String errors = Files.readString(home.resolve("err"));
        assertThat(code).as("%s: %s", command, errors).isZero();
        assertThat(errors)
                .as("%s", command)
                .doesNotContainIgnoringCase("warning")
                .doesNotContain("[cds]");
        return Files.readString(home.resolve("out"));
    }
}
