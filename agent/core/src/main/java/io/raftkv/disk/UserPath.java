package io.raftkv.disk;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Determines what a path on a command line refers to. Besides a regular file, it can be a symbolic link, a pipe, a
 * device, an open descriptor such as {@code /dev/stdout}, or {@code -} for a standard stream.
 */
public final class UserPath {

    private static final Path STANDARD_STREAM = Path.of("-");
    private static final Path STANDARD_INPUT = Path.of("/dev/stdin");
    private static final Pattern DESCRIPTOR = Pattern.compile("(?:/proc/\\d+(?:/task/\\d+)?|/dev)/fd/(\\d{1,9})");

    /** The limit of the Linux kernel. */
    private static final int LINKS_MAX = 40;

    private static final int STICKY_BIT = 01000;

    private UserPath() {}

    /** Returns a path that can be opened for reading, which is {@code /dev/stdin} for {@code -}. */
    public static Path forReading(Path path) {
        return path.equals(STANDARD_STREAM) ? STANDARD_INPUT : path;
    }

    public static boolean isStandardInput(Path path) {
        return path.equals(STANDARD_STREAM) || descriptor(path).equals(Optional.of(0));
    }

    public static boolean isStandardOutput(Path path) {
        return path.equals(STANDARD_STREAM) || descriptor(path).equals(Optional.of(1));
    }

    /**
     * Returns whether the path must be written sequentially instead of being replaced. That includes a descriptor of a
     * regular file, which the shell may have opened for appending.
     */
    public static boolean isStream(Path path) {
        return isSpecial(path) || descriptor(path).isPresent();
    }

    /**
     * Checks the path of a file that is read more than once. A missing file is left for the caller to report.
     *
     * @param reason explains why a pipe is not sufficient
     */
    public static Path requireSeekable(Path path, String reason) throws NotRegularFileException {
        if (isSpecial(path)) {
            throw new NotRegularFileException(path, reason);
        }
        return path;
    }

    /**
     * Returns the absolute path to rename a new version of the file to. Symbolic links are followed, even if their
     * target does not exist yet.
     *
     * @param reason explains why a pipe is not sufficient
     */
    public static Path requireReplaceable(Path path, String reason) throws IOException {
        if (isStream(path)) {
            throw new NotRegularFileException(path, reason);
        }
        return followLinks(path);
    }

    static Path followLinks(Path path) throws IOException {
        try {
            if (Files.readAttributes(path, BasicFileAttributes.class).isDirectory()) {
                throw new FileSystemException(path.toString(), null, "this is a directory, not a file");
            }
        } catch (NoSuchFileException toBeCreated) {
            // The last link, if any, names the file to create.
        }
        Path target = path.toAbsolutePath();
        for (int links = 0; links < LINKS_MAX && Files.isSymbolicLink(target); links++) {
            requireTrusted(target);
            target = target.resolveSibling(Files.readSymbolicLink(target));
        }
        return target;
    }

    /**
     * Returns whether a file is in a sticky directory such as {@code /tmp}, and belongs neither to this user nor to
     * root. Another user could have created it to receive the data.
     */
    static boolean isPlanted(Path file) throws IOException {
        Path directory = file.toAbsolutePath().getParent();
        if (((int) Files.getAttribute(directory, "unix:mode") & STICKY_BIT) == 0) {
            return false;
        }
        int owner = (int) Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS);
        return owner != 0 && owner != (int) Files.getAttribute(Path.of("/proc/self"), "unix:uid");
    }

    /** Rejects a link, pipe or device that {@link #isPlanted}. The kernel does so only for some of them, if it is configured to. */
    static void requireTrusted(Path file) throws IOException {
        if (isPlanted(file)) {
            throw new FileSystemException(
                    file.toString(),
                    null,
                    "it belongs to another user in a shared directory, who would receive the data");
        }
    }

    static boolean isDescriptor(Path path) {
        return descriptor(path).isPresent();
    }

    static boolean isSpecial(Path path) {
        return path.equals(STANDARD_STREAM)
                || (Files.exists(path) && !Files.isRegularFile(path) && !Files.isDirectory(path));
    }

    /** Returns the number of the file descriptor that the path or one of its links names. */
    private static Optional<Integer> descriptor(Path path) {
        try {
            Path link = path.toAbsolutePath();
            for (int links = 0; links < LINKS_MAX && Files.isSymbolicLink(link); links++) {
                Matcher name = DESCRIPTOR.matcher(link.getParent()
                        .toRealPath()
                        .resolve(link.getFileName())
                        .toString());
                if (name.matches()) {
                    return Optional.of(Integer.valueOf(name.group(1)));
                }
                link = link.resolveSibling(Files.readSymbolicLink(link));
            }
            return Optional.empty();
        } catch (IOException inaccessible) {
            return Optional.empty(); // opening the path reports the cause
        }
    }
}
