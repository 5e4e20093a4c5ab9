package io.raftkv.offline;

import static io.raftkv.offline.StoppedNodeFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.backup.BackupKey;
import io.raftkv.util.DaemonThreads;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Model.CommandSpec;

/** Passes a named pipe as each file argument of the offline commands. */
final class FileArgumentsTest {

    @TempDir
    private static Path home;

    private static BackupChain chain;

    @TempDir
    private Path directory;

    private Path pipe;

    @BeforeAll
    static void createNode() throws Exception {
        chain = new BackupChain(home, 1);
    }

    @BeforeEach
    void createPipe() throws Exception {
        pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", "-m", "600", pipe.toString())
                        .start()
                        .waitFor())
                .isZero();
    }

    /** Fails if a command gains a file argument, which then needs a test in this class. */
    @Test
    void shouldTestEveryFileArgumentBelow() {
        assertThat(fileArguments(OfflineCommand.forArguments(List.of()).getCommandSpec()))
                .containsExactlyInAnyOrder(
                        "backup ARCHIVE", "history N=FILE", "unpack FILE", "unpack ARCHIVE... TARGET_DIR");
    }

    private static Stream<String> fileArguments(CommandSpec command) {
        return Stream.concat(
                command.args().stream()
                        .filter(argument -> List.of(argument.auxiliaryTypes()).contains(Path.class))
                        .filter(argument -> !argument.paramLabel().matches("\\w*DIR\\w*|A|B"))
                        .map(argument -> command.name() + " " + argument.paramLabel()),
                command.subcommands().values().stream().flatMap(child -> fileArguments(child.getCommandSpec())));
    }

    @Test
    void shouldRefuseAPipeAsAnArchive() {
        assertThat(run("backup", chain.data, pipe).err()).contains("already exists");
        assertThat(run("unpack", pipe, directory.resolve("restored")).err()).contains("a regular file is required");
        assertThat(Files.isRegularFile(pipe)).isFalse();
    }

    @Test
    void shouldReadAKeyFromAPipe() throws Exception {
        DaemonThreads.start(
                "writer",
                new FutureTask<>(
                        () -> Files.writeString(pipe, BackupKey.generate().toFileFormat())));

        assertThat(run("unpack", "--key-file", pipe, chain.archives.get(0), directory.resolve("restored"))
                        .err())
                .doesNotContain("contains no key");
    }

    @Test
    void shouldExportKeysToAPipe() throws Exception {
        FutureTask<String> reader = new FutureTask<>(() -> Files.readString(pipe));
        DaemonThreads.start("reader", reader);

        run("history", "--prefix", "", "--export", chain.lastIndex + "=" + pipe, chain.data);

        assertThat(reader.get(10, TimeUnit.SECONDS)).startsWith("{");
    }
}
