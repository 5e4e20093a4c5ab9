package io.raftkv.ctl.feature.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupManifest;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.BackupSource;
import io.raftkv.backup.BackupStart;
import io.raftkv.backup.BackupVerifier;
import io.raftkv.backup.BackupWriter;
import io.raftkv.backup.MaliciousArchives;
import io.raftkv.backup.MaliciousArchives.Harm;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that the commands reject a malicious or malformed archive with a specific reason and exit code 11, and write
 * nothing.
 */
@Tag("weekly-processes")
@Tag("seeded")
final class HostileArchiveIT {
    private static final String LAUNCHER =
            Path.of("target/dist/bin/raftkvctl").toAbsolutePath().toString();
    /** This heap is enough to stream a valid archive of any size, but too small to buffer a large one. */
    private static final String SMALL_HEAP = "-Xmx40m";

    @TempDir
    private Path directory;

    private Path hostile;
    private Path data;
    private MaliciousArchives archives;
    /** Generates malicious variants of an incremental backup, which contains only log entries. */
    private MaliciousArchives incrementalArchives;

    @BeforeEach
    void createValidArchives() throws IOException {
        Path node = directory.resolve("node");
        Path valid = directory.resolve("honest.tar.gz");
        hostile = directory.resolve("hostile.tar.gz");
        data = directory.resolve("target/data");
        DataDirectoryFixture.create(node, 60, 400);
        Files.createDirectories(data.resolve("snapshots"));
        Files.writeString(data.resolve("snapshots/precious"), "of the node");
        new BackupWriter(new LocalDisk(), Clock.systemUTC())
                .write(DataDirectoryFixture.source(node, 60, 400), valid, BackupProgressListener.NONE);
        archives = new MaliciousArchives(valid);
        BackupManifest before = new BackupVerifier(new LocalDisk())
                .verify(valid, BackupProgressListener.NONE)
                .manifest()
                .orElseThrow();
        Path incremental = directory.resolve("continued.tar.gz");
        DataDirectoryFixture.create(node, 60, 700);
        BackupSource incrementalSource = new BackupSource(
                new BackupStart.Continuation(
                        "honest", before.clusterId(), before.epoch(), before.last(), before.lastStampMillis()),
                node,
                DataDirectoryFixture.source(node, 60, 700).end(),
                "node1 test",
                null,
                null,
                null);
        new BackupWriter(new LocalDisk(), Clock.systemUTC())
                .write(incrementalSource, incremental, BackupProgressListener.NONE);
        incrementalArchives = new MaliciousArchives(incremental);
    }

    @Test
    void shouldRejectEachArchiveWithSpecificReasonWithoutWriting() throws IOException {
        Campaign.of("hostile archives", Harm.values().length, 1_000).forEachSeed(seed -> {
            Harm harm = Harm.values()[(int) (seed % Harm.values().length)];
            Random random = new Random(seed);
            (random.nextInt(4) == 0 ? incrementalArchives : archives).write(harm, random, hostile);
            List<String> before = fileSystemState();

            assertRejected(harm, run("backup", "verify", hostile.toString()));
            assertRejected(harm, run("restore", "run", hostile.toString(), "--data-dir", data.toString(), "--yes"));

            assertThat(fileSystemState()).isEqualTo(before);
        });
    }

    /** Repeats the oversized and high-count cases of the previous test in a separate process with a small heap. */
    @ParameterizedTest
    @EnumSource(names = {"HUGE_FILE", "HUGE_HEADER", "MANY_MEMBERS", "MANY_ENTRIES"})
    void shouldRejectArchiveWithBoundedMemory(Harm harm) throws Exception {
        archives.write(harm, new Random(harm.ordinal()), hostile);
        List<String> before = fileSystemState();

        ProcessBuilder builder = new ProcessBuilder(
                LAUNCHER, "restore", "run", hostile.toString(), "--data-dir", data.toString(), "--yes");
        builder.environment().keySet().removeIf(name -> name.startsWith("RAFTKV") || name.startsWith("XDG_"));
        builder.environment().put("HOME", directory.resolve("home").toString());
        builder.environment().put("JAVA_OPTS", SMALL_HEAP);
        Process process =
                builder.redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
        String output = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);

        assertRejected(harm, process.waitFor(), output);
        assertThat(fileSystemState()).isEqualTo(before);
    }

    private CtlRun run(String... arguments) {
        return CtlRun.with(directory.resolve("home")).run(arguments);
    }

    private static void assertRejected(Harm harm, CtlRun run) {
        assertThat(run.out()).isEmpty();
        assertRejected(harm, run.code().value(), run.err());
    }

    private static void assertRejected(Harm harm, int code, String output) {
        assertThat(code).as(output).isEqualTo(ExitCode.DAMAGED.value());
        assertThat(output).matches(text -> harm.matchesMessage(text), harm + " is reported");
        // On a busy machine, progress lines can precede the error.
        assertThat(output.lines().dropWhile(line -> !line.startsWith("error: ")).filter(line -> !line.isBlank()))
                .as("one error, without a stack trace: %s", output)
                .hasSizeBetween(1, 2);
    }

    /**
     * Lists every directory, every file with its size and modification time, and any file that exists at a target of
     * the archives' path traversals.
     */
    private List<String> fileSystemState() throws IOException {
        Path home = directory.resolve("home");
        try (Stream<Path> files = Files.walk(directory)) {
            Stream<String> outside = Stream.of(Path.of("/tmp/evil"), Path.of("/evil"), directory.resolveSibling("evil"))
                    .filter(Files::exists)
                    .map(path -> path + " exists");
            return Stream.concat(
                            outside,
                            files.filter(file -> !file.startsWith(home))
                                    .sorted()
                                    .map(HostileArchiveIT::describe))
                    .toList();
        }
    }

    private static String describe(Path file) {
        try {
            return Files.isDirectory(file)
                    ? file.toString()
                    : file + " " + Files.size(file) + " " + Files.getLastModifiedTime(file);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
