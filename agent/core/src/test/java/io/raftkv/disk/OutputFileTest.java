package io.raftkv.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OutputFileTest {

    private static final byte[] CONTENT = "new".getBytes(StandardCharsets.UTF_8);

    @TempDir
    private Path directory;

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    private Path pipe() throws Exception {
        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        return pipe;
    }

    @ParameterizedTest
    @CsvSource({"DEFAULT, rw-r-----", "PRIVATE_IF_NEW, rw-r-----", "PRIVATE, rw-------"})
    void shouldFollowALinkAndKeepTheModeUnlessPrivateIsRequired(OutputMode requested, String expected)
            throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "old content");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("file"));

        OutputFile.write(link, requested, CONTENT);

        assertThat(link).isSymbolicLink();
        assertThat(file).hasBinaryContent(CONTENT);
        assertThat(mode(file)).isEqualTo(expected);
    }

    @Test
    void shouldCreateThePrivateTargetOfADanglingLink() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("file"));

        OutputFile.write(link, OutputMode.PRIVATE_IF_NEW, CONTENT);

        assertThat(link).isSymbolicLink();
        assertThat(mode(directory.resolve("file"))).isEqualTo("rw-------");
    }

    @Test
    void shouldKeepTheOldFileUntilTheCommit() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "old");

        try (OutputFile output = OutputFile.open(file, OutputMode.DEFAULT)) {
            output.stream().write(CONTENT);
            output.sync();
        }

        assertThat(file).hasContent("old");
        assertThat(directory.toFile().list()).containsExactly("file");
    }

    /** A pipe can be read only once, so {@link TextFileReader} must return the cached content for the second read. */
    @Test
    void shouldWriteToAPipeThatIsReadOnlyOnce() throws Exception {
        Path pipe = pipe();
        FutureTask<String> reader = new FutureTask<>(() -> TextFileReader.read(pipe) + TextFileReader.read(pipe));
        DaemonThreads.start("reader", reader);

        OutputFile.write(pipe, OutputMode.PRIVATE, CONTENT);

        assertThat(reader.get(1, TimeUnit.MINUTES)).isEqualTo("newnew");
        assertThat(Files.isRegularFile(pipe)).isFalse();
        assertThatThrownBy(() -> UserPath.requireReplaceable(pipe, "it is read back"))
                .hasMessageContaining("a regular file is required");
    }

    @Test
    void shouldNeverReplaceAFileThatAppearsWhileANewOneIsWritten() throws IOException {
        Path file = directory.resolve("file");
        try (OutputFile output = OutputFile.create(file)) {
            Files.writeString(file, "another process");

            assertThatThrownBy(() -> output.commit(CONTENT)).isInstanceOf(FileAlreadyExistsException.class);
        }
        assertThat(file).hasContent("another process");
    }

    @Test
    void shouldNameTheUsersPathInErrors() {
        Path file = directory.resolve("missing/file");

        assertThatThrownBy(() -> OutputFile.write(file, OutputMode.DEFAULT, CONTENT))
                .hasMessage(file.toString());
    }
}
