package io.raftkv.datadir;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import io.raftkv.disk.Disk;
import io.raftkv.util.Check;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Performs file operations on this host as the current user. Creations, renames and deletions are synced to disk before
 * a method returns.
 */
public class LocalFiles implements FileView {
    /** The file that an agent holds a lock on while it runs ({@code agent/docs/data-directory.md}). */
    static final String LOCK_FILE = "LOCK";

    private final Disk disk;

    public LocalFiles(Disk disk) {
        this.disk = disk;
    }

    @Override
    public boolean exists(Path path) throws IOException {
        return disk.exists(path);
    }

    @Override
    public boolean isMountPoint(Path directory) throws IOException {
        return MountPoints.parse(Files.readString(Path.of(MountPoints.FILE))).contains(directory.toRealPath());
    }

    @Override
    public Optional<Path> linkTarget(Path path) throws IOException {
        return Files.isSymbolicLink(path) ? Optional.of(path.toRealPath()) : Optional.empty();
    }

    @Override
    public long usableBytes(Path path) throws IOException {
        Path existing = path;
        while (!disk.exists(existing)) {
            existing = existing.getParent();
        }
        return disk.usableBytes(existing);
    }

    /** Creates directories that the service user can enter, regardless of the umask. */
    void createDirectories(Path directory) throws IOException {
        List<Path> missing = new ArrayList<>();
        for (Path ancestor = directory.toAbsolutePath();
                ancestor != null && !disk.exists(ancestor);
                ancestor = ancestor.getParent()) {
            missing.add(ancestor);
        }
        disk.createDirectories(directory);
        for (Path created : missing) {
            setMode(created, "rwxr-xr-x");
        }
    }

    void setMode(Path path, String mode) throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
    }

    /** Withdraws other users' access, which a directory may have if an agent before 2.0 or an operator created it. */
    void denyOthers(Path directory) throws IOException {
        String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(directory));
        if (!mode.endsWith("---")) {
            setMode(directory, mode.substring(0, "rwxrwx".length()) + "---");
        }
    }

    /** Creates a directory that only its owner can access. */
    void createPrivateDirectory(Path directory) throws IOException {
        disk.createDirectories(directory);
        setMode(directory, "rwx------");
    }

    /**
     * Renames a directory without overwriting anything.
     *
     * @throws IOException if it cannot be renamed, for example because it is a mount point; nothing is changed in that
     *     case
     */
    void rename(Path from, Path to) throws IOException {
        if (disk.exists(to)) {
            throw new FileAlreadyExistsException(to.toString());
        }
        disk.rename(from, to);
        disk.syncDirectory(to.getParent());
        if (!from.getParent().equals(to.getParent())) {
            disk.syncDirectory(from.getParent());
        }
    }

    @Override
    public boolean hasContents(Path directory, Set<String> excluded) throws IOException {
        return !contents(directory, excluded).isEmpty();
    }

    @Override
    public long usedBytes(Path directory) throws IOException {
        long bytes = 0;
        for (Path path : disk.list(directory)) {
            bytes += disk.isDirectory(path) ? usedBytes(path) : Files.size(path);
        }
        return bytes;
    }

    private List<Path> contents(Path directory, Set<String> excluded) throws IOException {
        return disk.list(directory).stream()
                .filter(path -> !excluded.contains(path.getFileName().toString()))
                .toList();
    }

    /**
     * Moves a directory's entries one by one to another directory on the same file system, without overwriting
     * anything. After a partial failure, calling it again moves the rest.
     *
     * @param excluded the names to leave in place
     */
    void moveContents(Path from, Path to, Set<String> excluded) throws IOException {
        for (Path path : contents(from, excluded)) {
            Path target = to.resolve(path.getFileName());
            if (disk.exists(target)) {
                throw new FileAlreadyExistsException(target.toString());
            }
            disk.rename(path, target);
        }
        disk.syncDirectory(to);
        disk.syncDirectory(from);
    }

    /** @throws IOException if the directory is not empty */
    void removeEmpty(Path directory) throws IOException {
        disk.delete(directory);
        disk.syncDirectory(directory.getParent());
    }

    /** Deletes a directory tree if it exists. The directory must satisfy {@link DataLocation#mayBeDeleted}. */
    void deleteTree(Path directory) throws IOException {
        Check.argument(DataLocation.mayBeDeleted(directory), "an operation must not delete %s", directory);
        disk.deleteTree(directory);
        if (disk.isDirectory(directory.getParent())) {
            disk.syncDirectory(directory.getParent());
        }
    }

    /**
     * Applies the data directory's owner and mode to a new tree, without access for other users. If there is no data directory, the service account
     * becomes the owner, provided that it exists.
     */
    void copyOwnership(Path dataDirectory, Path tree) throws IOException {
        Ownership.forDirectory(dataDirectory, tree).applyTo(tree);
        Files.setPosixFilePermissions(tree, Ownership.modeFor(dataDirectory));
        denyOthers(tree);
    }

    /**
     * Locks a data directory against agents until the result is closed. Creates no files, and the directory need not
     * exist.
     *
     * @throws OfflineException if an agent is using the directory
     */
    Closeable lock(Path dataDirectory) throws IOException {
        Path file = dataDirectory.resolve(LOCK_FILE);
        if (!Files.exists(file)) {
            return () -> {};
        }
        FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
        if (!tryLock(channel)) {
            channel.close();
            throw new OfflineException(
                    AgentExitCode.IN_USE,
                    "an agent is using " + dataDirectory,
                    "stop it first, e.g. systemctl stop raftkv, or stop its container");
        }
        return channel;
    }

    private static boolean tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException heldByThisProcess) {
            return false;
        }
    }

    /** The owner and group of restored files. An agent that cannot write its files does not start. */
    record Ownership(UserPrincipal user, GroupPrincipal group) {
        private static final String SERVICE_ACCOUNT = "raftkv";

        /**
         * Returns an existing directory's ownership. A new directory belongs to an unprivileged user who has created the
         * tree. If root has created it, it belongs to the service account if that exists, or else to the parent's owner.
         */
        static Ownership forDirectory(Path directory, Path tree) throws IOException {
            if (Files.exists(directory)) {
                return of(directory);
            }
            if (!isOwnedByRoot(tree)) {
                return of(tree);
            }
            UserPrincipalLookupService accounts = directory.getFileSystem().getUserPrincipalLookupService();
            try {
                return new Ownership(
                        accounts.lookupPrincipalByName(SERVICE_ACCOUNT),
                        accounts.lookupPrincipalByGroupName(SERVICE_ACCOUNT));
            } catch (UserPrincipalNotFoundException e) {
                return of(directory.getParent());
            }
        }

        /** Returns the permissions for a directory that replaces the given one. */
        static Set<PosixFilePermission> modeFor(Path directory) throws IOException {
            return Files.exists(directory)
                    ? Files.getPosixFilePermissions(directory)
                    : PosixFilePermissions.fromString("rwxr-x---");
        }

        private static boolean isOwnedByRoot(Path path) throws IOException {
            return Files.getAttribute(path, "unix:uid").equals(0);
        }

        private static Ownership of(Path path) throws IOException {
            PosixFileAttributes attributes = Files.readAttributes(path, PosixFileAttributes.class);
            return new Ownership(attributes.owner(), attributes.group());
        }

        /** @throws IOException if the ownership must change and the current user may not change it */
        void applyTo(Path tree) throws IOException {
            try (Stream<Path> paths = Files.walk(tree)) {
                for (Path path : (Iterable<Path>) paths::iterator) {
                    if (of(path).equals(this)) {
                        continue;
                    }
                    try {
                        PosixFileAttributeView view = Files.getFileAttributeView(
                                path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
                        view.setOwner(user);
                        view.setGroup(group);
                    } catch (FileSystemException e) {
                        throw new IOException(
                                "cannot change the owner of " + path + " to " + user + ":" + group
                                        + "; run this as root or as "
                                        + user,
                                e);
                    }
                }
            }
        }
    }
}
