package io.raftkv.ctl.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Reads directories of running agents, and skips the files that are deleted meanwhile. Even an idle agent deletes files:
 * RocksDB can rewrite a table in the background whenever a read releases its snapshot.
 */
public final class LiveFiles {
    private LiveFiles() {}

    /** Returns the regular files below a directory, which must exist. */
    public static Stream<Path> walk(Path directory) throws IOException {
        Stream.Builder<Path> files = Stream.builder();
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (attributes.isRegularFile()) {
                    files.add(file);
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                if (failure instanceof NoSuchFileException && !file.equals(directory)) {
                    return FileVisitResult.CONTINUE;
                }
                throw failure;
            }
        });
        return files.build();
    }

    /** Returns the paths of the files that contain an ASCII text. To prove that none does, stop the agents first. */
    public static List<String> containing(Path directory, String text) throws IOException {
        List<String> found = new ArrayList<>();
        for (Path file : walk(directory).toList()) {
            if (read(file).contains(text)) {
                found.add(file.toString());
            }
        }
        return found;
    }

    /** Returns one character per byte, or an empty string if the file has been deleted. */
    public static String read(Path file) throws IOException {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException deleted) {
            return "";
        }
    }
}
