package io.raftkv.util;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.NotLinkException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ErrorMessagesTest {
    private static final String FILE = "/srv/backup";

    @Test
    void shouldDescribeFileSystemExceptionsReadably() {
        List<FileSystemException> problems = List.of(
                new NoSuchFileException(FILE),
                new AccessDeniedException(FILE),
                new NotDirectoryException(FILE),
                new FileAlreadyExistsException(FILE),
                new DirectoryNotEmptyException(FILE),
                new NotLinkException(FILE),
                new FileSystemException(FILE));

        assertThat(problems)
                .extracting(ErrorMessages::of)
                .allSatisfy(
                        words -> assertThat(words).matches(FILE + ": [a-z ,]+").doesNotContain("null"));
        assertThat(problems).extracting(ErrorMessages::reason).noneMatch(words -> words.contains(FILE));
        assertThat(ErrorMessages.of(new UncheckedIOException(problems.get(0))))
                .isEqualTo(ErrorMessages.of(problems.get(0)));
    }

    @Test
    void shouldKeepExistingMessages() {
        assertThat(ErrorMessages.of(new IOException("cut off"))).isEqualTo("cut off");
        FileSystemException full = new FileSystemException(FILE, null, "No space left on device");
        assertThat(ErrorMessages.of(full)).isEqualTo(FILE + ": No space left on device");
        assertThat(ErrorMessages.reason(full)).isEqualTo("No space left on device");
        assertThat(ErrorMessages.of(new EOFException())).doesNotContain("null", "EOF");
    }
}
