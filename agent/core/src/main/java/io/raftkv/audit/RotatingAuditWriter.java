package io.raftkv.audit;

import io.raftkv.util.Check;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Appends to and rotates the files of one audit log: {@code audit.log}, {@code audit.log.1} and so on. Safe for
 * concurrent threads and processes, because each line is a single {@code O_APPEND} write and only one writer rotates at
 * a time.
 *
 * @param sizeBytesMax the file is rotated before a line would make it exceed this size
 * @param maxFiles the maximum number of files, including the current file
 */
public record RotatingAuditWriter(Path directory, long sizeBytesMax, int maxFiles) {
    public static final String NAME = "audit.log";
    private static final String LOCK = "audit.lock";
    private static final FileAttribute<?> FILE_MODE =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
    private static final FileAttribute<?> DIRECTORY_MODE =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    public RotatingAuditWriter {
        Check.argument(
                sizeBytesMax > 0 && maxFiles > 0,
                "invalid audit log limits: %s bytes, %s files",
                sizeBytesMax,
                maxFiles);
    }

    /**
     * Appends one line. On return, the line survives a process crash; after {@link #sync}, it also survives a power
     * failure.
     *
     * @param line the line, without a terminator
     * @throws IOException if the line was not written completely; a partial line is not a valid entry
     */
    public void append(String line) throws IOException {
        Check.argument(line.indexOf('\n') < 0, "an audit record must be a single line");
        createDirectory();
        byte[] bytes = (line + "\n").getBytes(StandardCharsets.UTF_8);
        if (sizeOf(current()) + bytes.length > sizeBytesMax) {
            rotate(bytes.length);
        }
        // Another writer may have crashed mid-line. Do not append to its partial line.
        boolean torn = endsWithPartialLine(current());
        ByteBuffer buffer = ByteBuffer.wrap(torn ? ("\n" + line + "\n").getBytes(StandardCharsets.UTF_8) : bytes);
        int length = buffer.remaining();
        try (FileChannel file = FileChannel.open(
                current(),
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND, LinkOption.NOFOLLOW_LINKS),
                FILE_MODE)) {
            int written = file.write(buffer);
            if (written < length) {
                throw new IOException(current() + ": only " + written + " of " + length + " bytes were written");
            }
        }
    }

    /**
     * Syncs the current file to disk.
     *
     * @throws IOException if the fsync fails; it is not retried
     */
    public void sync() throws IOException {
        try (FileChannel file = FileChannel.open(current(), StandardOpenOption.WRITE)) {
            file.force(true);
        } catch (NoSuchFileException nothingAppended) {
            return;
        }
        syncDirectory();
    }

    private void createDirectory() throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory, DIRECTORY_MODE);
        }
    }

    private static long sizeOf(Path file) throws IOException {
        try {
            return Files.size(file);
        } catch (NoSuchFileException e) {
            return 0;
        }
    }

    private static boolean endsWithPartialLine(Path file) throws IOException {
        try (FileChannel end = FileChannel.open(file, StandardOpenOption.READ)) {
            long size = end.size();
            ByteBuffer last = ByteBuffer.allocate(1);
            return size > 0 && end.read(last, size - 1) == 1 && last.get(0) != '\n';
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /**
     * Rotates the files. If another process is already rotating, does nothing, and the current file receives one extra
     * line.
     */
    private void rotate(int neededBytes) throws IOException {
        try (FileChannel channel = FileChannel.open(
                        directory.resolve(LOCK),
                        Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS),
                        FILE_MODE);
                FileLock lock = channel.tryLock()) {
            if (lock != null && sizeOf(current()) + neededBytes > sizeBytesMax) {
                sync();
                shift();
            }
        } catch (OverlappingFileLockException lockedByAnotherThread) {
            return;
        }
    }

    private void shift() throws IOException {
        for (int number : rotatedFileNumbers()) {
            if (number >= maxFiles - 1) {
                Files.deleteIfExists(rotatedFile(number));
            }
        }
        if (maxFiles == 1) {
            Files.deleteIfExists(current());
            return;
        }
        for (int number = maxFiles - 2; number >= 1; number--) {
            if (Files.exists(rotatedFile(number))) {
                Files.move(rotatedFile(number), rotatedFile(number + 1), StandardCopyOption.ATOMIC_MOVE);
            }
        }
        if (Files.exists(current())) {
            Files.move(current(), rotatedFile(1), StandardCopyOption.ATOMIC_MOVE);
        }
        syncDirectory();
    }

    private void syncDirectory() throws IOException {
        try (FileChannel entries = FileChannel.open(directory, StandardOpenOption.READ)) {
            entries.force(true);
        }
    }

    private Path current() {
        return directory.resolve(NAME);
    }

    private Path rotatedFile(int number) {
        return directory.resolve(NAME + "." + number);
    }

    private List<Integer> rotatedFileNumbers() throws IOException {
        List<Integer> numbers = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            files.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches("audit\\.log\\.[1-9][0-9]{0,5}"))
                    .forEach(name -> numbers.add(Integer.valueOf(name.substring(NAME.length() + 1))));
        }
        numbers.sort(null);
        return numbers;
    }

    /** Returns the existing files, newest first. A file may be deleted before the caller opens it. */
    List<Path> newestFirst() throws IOException {
        List<Path> files = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            files.add(current());
            rotatedFileNumbers().forEach(number -> files.add(rotatedFile(number)));
        }
        return files;
    }
}
