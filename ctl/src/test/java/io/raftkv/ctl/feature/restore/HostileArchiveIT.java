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
 * What an operator sees of an archive that is not what it should be: the reason and exit code 11, and nothing written.
 */
@Tag("weekly-processes")
@Tag("seeded")
final class HostileArchiveIT {
    private static final String PROGRAM =
            Path.of("target/dist/bin/raftkvctl").toAbsolutePath().toString();
    /** Enough for an honest archive of any size, and for nothing that is kept in memory. */
    private static final String LITTLE_MEMORY = "-Xmx40m";

    @TempDir
    private Path directory;

    private Path hostile;
    private Path data;
    private MaliciousArchives archives;
    /** Of archives that hold nothing but the log after another one. */
    private MaliciousArchives continuations;

    @BeforeEach
    void makeHonestArchive() throws IOException {
        Path node = directory.resolve("node");
        Path honest = directory.resolve("honest.tar.gz");
        hostile = directory.resolve("hostile.tar.gz");
        data = directory.resolve("target/data");
        DataDirectoryFixture.create(node, 60, 400);
        Files.createDirectories(data.resolve("snapshots"));
        Files.writeString(data.resolve("snapshots/precious"), "of the node");
        new BackupWriter(new LocalDisk(), Clock.systemUTC())
                .write(DataDirectoryFixture.source(node, 60, 400), honest, BackupProgressListener.NONE);
        archives = new MaliciousArchives(honest);
        BackupManifest before = new BackupVerifier(new LocalDisk())
                .verify(honest, BackupProgressListener.NONE)
                .manifest()
                .orElseThrow();
        Path continued = directory.resolve("continued.tar.gz");
        DataDirectoryFixture.create(node, 60, 700);
        BackupSource more = new BackupSource(
                new BackupStart.Continuation(
                        "honest", before.clusterId(), before.epoch(), before.last(), before.lastStampMillis()),
                node,
                DataDirectoryFixture.source(node, 60, 700).end(),
                "node1 test");
        new BackupWriter(new LocalDisk(), Clock.systemUTC()).write(more, continued, BackupProgressListener.NONE);
        continuations = new MaliciousArchives(continued);
    }

    @Test
    void shouldRejectEachArchiveWithSpecificReasonWithoutWriting() throws IOException {
        Campaign.of("hostile archives", Harm.values().length, 1_000).forEachSeed(seed -> {
            Harm harm = Harm.values()[(int) (seed % Harm.values().length)];
            Random random = new Random(seed);
            (random.nextInt(4) == 0 ? continuations : archives).write(harm, random, hostile);
            List<String> before = everything();

            requireRefused(harm, run("backup", "verify", hostile.toString()));
            requireRefused(harm, run("restore", "run", hostile.toString(), "--data-dir", data.toString(), "--yes"));

            assertThat(everything()).isEqualTo(before);
        });
    }

    /** Those that seem to be large or many. What a process of its own adds to the test above is its small heap. */
    @ParameterizedTest
    @EnumSource(names = {"HUGE_FILE", "HUGE_HEADER", "MANY_MEMBERS", "MANY_ENTRIES"})
    void shouldRejectArchiveWithBoundedMemory(Harm harm) throws Exception {
        archives.write(harm, new Random(harm.ordinal()), hostile);
        List<String> before = everything();

        ProcessBuilder program = new ProcessBuilder(
                PROGRAM, "restore", "run", hostile.toString(), "--data-dir", data.toString(), "--yes");
        program.environment().keySet().removeIf(name -> name.startsWith("RAFTKV") || name.startsWith("XDG_"));
        program.environment().put("HOME", directory.resolve("home").toString());
        program.environment().put("JAVA_OPTS", LITTLE_MEMORY);
        Process process =
                program.redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
        String output = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);

        requireRefused(harm, process.waitFor(), output);
        assertThat(everything()).isEqualTo(before);
    }

    private CtlRun run(String... arguments) {
        return CtlRun.with(directory.resolve("home")).run(arguments);
    }

    private static void requireRefused(Harm harm, CtlRun run) {
        assertThat(run.out()).isEmpty();
        requireRefused(harm, run.code().value(), run.err());
    }

    private static void requireRefused(Harm harm, int code, String output) {
        assertThat(code).as(output).isEqualTo(ExitCode.DAMAGED.value());
        assertThat(output).matches(text -> harm.isToldBy(text), harm + " is told");
        // On a busy machine lines of progress stand before it.
        assertThat(output.lines().dropWhile(line -> !line.startsWith("error: ")).filter(line -> !line.isBlank()))
                .as("one error, without a stack trace: %s", output)
                .hasSizeBetween(1, 2);
    }

    /** Every directory, every file with its size and time, and what would appear where the hostile names lead. */
    private List<String> everything() throws IOException {
        Path home = directory.resolve("home");
        try (Stream<Path> files = Files.walk(directory)) {
            Stream<String> outside = Stream.of(Path.of("/tmp/evil"), Path.of("/evil"), directory.resolveSibling("evil"))
                    .filter(Files::exists)
                    .map(path -> path + " exists");
            return Stream.concat(
                            outside,
                            files.filter(file -> !file.startsWith(home))
                                    .sorted()
                                    .map(HostileArchiveIT::words))
                    .toList();
        }
    }

    private static String words(Path file) {
        try {
            return Files.isDirectory(file)
                    ? file.toString()
                    : file + " " + Files.size(file) + " " + Files.getLastModifiedTime(file);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
