package io.raftkv.disk;

import io.raftkv.util.ErrorMessages;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Writes a file that a user has named. {@link TextFileReader} is the counterpart for reading.
 *
 * <p>A regular file is written under a temporary name, and replaces the old file at {@link #commit}. A failure, a full
 * disk or Ctrl-C therefore leaves the old file unchanged. Symbolic links are followed. A pipe, a device or a standard
 * stream is written directly, and is never replaced. No data goes to another user's file in a directory such as {@code /tmp}.
 */
public final class OutputFile implements Closeable {

    private static final int BUFFER_BYTES = 64 << 10;

    private final Path given;
    private final OutputStream out;
    private final Closeable resource;

    /** The temporary file, or {@code null} for a stream. */
    private final Staged staged;

    private OutputFile(Path given, OutputStream sink, Closeable resource, Staged staged) {
        this.resource = resource;
        this.given = given;
        this.out = new BufferedOutputStream(new NamingOutputStream(sink), BUFFER_BYTES);
        this.staged = staged;
    }

    /** Opens a file, pipe or device. Standard output is that of the process. */
    public static OutputFile open(Path path, OutputMode mode) throws IOException {
        if (UserPath.isStandardOutput(path)) {
            return of(path, new FileOutputStream(FileDescriptor.out));
        }
        try {
            if (!UserPath.isStream(path)) {
                return stage(path, UserPath.followLinks(path), mode, true);
            }
            if (!UserPath.isDescriptor(path)) {
                UserPath.requireTrusted(UserPath.followLinks(path));
            }
            OutputStream stream = Files.newOutputStream(path, StandardOpenOption.WRITE, StandardOpenOption.APPEND);
            return new OutputFile(path, stream, stream, null);
        } catch (IOException e) {
            throw naming(path, e);
        }
    }

    /**
     * Opens a new regular file with mode 0600.
     *
     * @throws FileAlreadyExistsException now or at {@link #commit}, if the name is taken by anything, even a link
     */
    public static OutputFile create(Path path) throws IOException {
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            throw new FileAlreadyExistsException(path.toString());
        }
        Path target = UserPath.requireReplaceable(path, "a new file is created");
        try {
            return stage(path, target, OutputMode.PRIVATE, false);
        } catch (IOException e) {
            throw naming(path, e);
        }
    }

    /** Wraps a standard stream, which {@link #close} leaves open. */
    public static OutputFile of(Path name, OutputStream stream) {
        return new OutputFile(name, stream, () -> {}, null);
    }

    public static void write(Path path, OutputMode mode, byte[] content) throws IOException {
        try (OutputFile file = open(path, mode)) {
            file.commit(content);
        }
    }

    private static OutputFile stage(Path given, Path target, OutputMode mode, boolean replaces) throws IOException {
        boolean exists = Files.exists(target);
        boolean inPlace = exists && Files.isWritable(target) && !Files.isWritable(target.getParent());
        Path temporary = Files.createTempFile(
                inPlace ? Path.of(System.getProperty("java.io.tmpdir")) : target.getParent(),
                ".raftkv-",
                ".new",
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(
                        mode == OutputMode.DEFAULT && !exists ? "rw-rw-rw-" : "rw-------")));
        temporary.toFile().deleteOnExit();
        FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE);
        if (mode != OutputMode.PRIVATE && !inPlace) {
            inheritOwnerAndMode(target, temporary);
        }
        return new OutputFile(
                given,
                Channels.newOutputStream(channel),
                channel,
                new Staged(target, temporary, channel, replaces, inPlace));
    }

    /**
     * Gives a file the owner, group and mode of the file that it will replace, if that file exists and as far as this
     * user may. Another user's file in a directory such as {@code /tmp} is ignored, because that user could have
     * created it to receive the data.
     */
    public static void inheritOwnerAndMode(Path replaced, Path replacement) throws IOException {
        if (!Files.exists(replaced) || UserPath.isPlanted(replaced)) {
            return;
        }
        PosixFileAttributes old = Files.readAttributes(replaced, PosixFileAttributes.class);
        PosixFileAttributeView view = Files.getFileAttributeView(replacement, PosixFileAttributeView.class);
        try {
            view.setPermissions(old.permissions());
            view.setGroup(old.group());
            view.setOwner(old.owner());
        } catch (FileSystemException notPermitted) {
            // Only root can change the owner, and some file systems have no modes.
        }
    }

    /** Returns whether the file will have another owner or group than the file that it replaces. */
    public boolean changesOwner() throws IOException {
        if (staged == null || staged.inPlace() || !Files.exists(staged.target())) {
            return false;
        }
        PosixFileAttributes old = Files.readAttributes(staged.target(), PosixFileAttributes.class);
        PosixFileAttributes next = Files.readAttributes(staged.temporary(), PosixFileAttributes.class);
        return !old.owner().equals(next.owner()) || !old.group().equals(next.group());
    }

    /** Returns the buffered stream to write the content to. The caller must not close it. */
    public OutputStream stream() {
        return out;
    }

    /**
     * Makes a regular file durable under its temporary name, including any new parent directories. {@link #commit} then
     * needs no more disk space. A stream is not flushed.
     */
    public void sync() throws IOException {
        if (staged != null) {
            out.flush();
            try {
                staged.channel().force(true);
                new LocalDisk().syncAncestors(staged.temporary());
            } catch (IOException e) {
                throw naming(given, e);
            }
        }
    }

    /** Writes the last of the content, and commits the file. */
    public void commit(byte[] content) throws IOException {
        out.write(content);
        commit();
    }

    /** Makes the content visible under the file's name. A regular file is durable on return. */
    public void commit() throws IOException {
        out.flush();
        sync();
        try {
            if (staged != null) {
                staged.publish();
            }
        } catch (IOException e) {
            throw naming(given, e);
        }
    }

    /** Discards the content, unless it was committed or a stream has already received it. */
    @Override
    public void close() throws IOException {
        try {
            resource.close();
        } finally {
            if (staged != null) {
                Files.deleteIfExists(staged.temporary());
            }
        }
    }

    /** Returns the same kind of failure with the user's path, because the original names a temporary file or none. */
    private static FileSystemException naming(Path path, IOException problem) {
        String name = path.toString();
        FileSystemException named;
        if (problem instanceof NoSuchFileException) {
            named = new NoSuchFileException(name);
        } else if (problem instanceof AccessDeniedException) {
            named = new AccessDeniedException(name);
        } else if (problem instanceof FileAlreadyExistsException) {
            named = new FileAlreadyExistsException(name);
        } else {
            named = new FileSystemException(name, null, ErrorMessages.reason(problem));
        }
        named.initCause(problem);
        return named;
    }

    /**
     * @param replaces whether an existing target may be replaced
     * @param inPlace whether the target's directory is not writable, so that the target must be overwritten
     */
    private record Staged(Path target, Path temporary, FileChannel channel, boolean replaces, boolean inPlace) {

        void publish() throws IOException {
            if (!replaces) {
                link();
            } else if (inPlace || !rename()) {
                overwrite();
                return;
            }
            new LocalDisk().syncDirectory(target.getParent());
        }

        /** A hard link never replaces a file, even one that is created concurrently. */
        private void link() throws IOException {
            try {
                Files.createLink(target, temporary);
            } catch (FileSystemException existsOrUnsupported) {
                Files.move(temporary, target);
            }
        }

        /** Returns false if the target is a mount point, such as a single file that is mounted into a container. */
        private boolean rename() throws IOException {
            try {
                Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
                return true;
            } catch (FileSystemException e) {
                if ("Device or resource busy".equals(e.getReason())) {
                    return false;
                }
                throw e;
            }
        }

        private void overwrite() throws IOException {
            UserPath.requireTrusted(target);
            try (FileChannel file = FileChannel.open(target, StandardOpenOption.WRITE)) {
                file.truncate(Files.copy(temporary, Channels.newOutputStream(file)));
                file.force(true);
            }
        }
    }

    /** Adds the user's path to write errors. */
    private final class NamingOutputStream extends FilterOutputStream {

        NamingOutputStream(OutputStream sink) {
            super(sink);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            try {
                out.write(bytes, offset, length);
            } catch (IOException e) {
                throw naming(given, e);
            }
        }
    }
}
