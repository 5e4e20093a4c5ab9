package io.raftkv.ctl.service.repository.storage;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.RemoteStorageException;
import io.raftkv.ctl.service.repository.catalog.BackupId;
import io.raftkv.disk.Disk;
import io.raftkv.disk.DiskFile;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Stores a repository in a local or mounted directory. Only the directory's owner can read it, because archives contain
 * every value, unless it is {@linkplain DirectorySharing shared} with a group. Files that root adds, manually or from
 * a timer, are assigned to that owner.
 */
public final class DirectoryStorage implements RepositoryStorage {
    /** The staging directory for unverified archives and their writers' marker files. */
    public static final String INCOMING = "incoming";

    /** The size limit for catalog entries, locks and markers, which are normally under two kilobytes. */
    private static final int SMALL_BYTES_MAX = 1 << 20;

    private static final Set<PosixFilePermission> PRIVATE_DIRECTORY = PosixFilePermissions.fromString("rwx------");

    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

    private final Disk disk;
    private final Path directory;
    private final DirectorySharing sharing;

    private final PermissionSetter permissionSetter;
    private final Consumer<String> warnings;

    /** Sets permissions like {@code chmod}. Network shares may reject or silently ignore the change. */
    interface PermissionSetter {
        void set(Path path, Set<PosixFilePermission> mode) throws IOException;
    }

    public DirectoryStorage(Disk disk, Path directory) {
        this(disk, directory, Files::setPosixFilePermissions, warning -> {});
    }

    DirectoryStorage(Disk disk, Path directory, PermissionSetter permissionSetter, Consumer<String> warnings) {
        this.permissionSetter = permissionSetter;
        this.warnings = warnings;
        this.disk = disk;
        this.directory = directory.toAbsolutePath().normalize();
        this.sharing = new DirectorySharing(this.directory);
    }

    public static DirectoryStorage of(Path directory) {
        return new DirectoryStorage(new LocalDisk(), directory);
    }

    /**
     * Creates the storage.
     *
     * @param warnings receives a warning for each archive that other users can read
     */
    public static DirectoryStorage of(Path directory, Consumer<String> warnings) {
        return new DirectoryStorage(new LocalDisk(), directory, Files::setPosixFilePermissions, warnings);
    }

    @Override
    public String location() {
        return directory.toString();
    }

    @Override
    public Optional<Path> directory() {
        return Optional.of(directory);
    }

    @Override
    public List<StorageItem> list(String subdirectory) throws IOException {
        List<StorageItem> items = new ArrayList<>();
        for (Path path : disk.list(directory.resolve(subdirectory))) {
            try {
                BasicFileAttributes attributes =
                        Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
                items.add(new StorageItem(
                        path.getFileName().toString(),
                        !attributes.isRegularFile(),
                        attributes.size(),
                        attributes.lastModifiedTime().toInstant()));
            } catch (NoSuchFileException deleted) {
                continue;
            }
        }
        return items;
    }

    @Override
    public Optional<Long> size(String name) throws IOException {
        try {
            return Optional.of(Files.size(directory.resolve(name)));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    @Override
    public Optional<byte[]> read(String name) throws IOException {
        try (DiskFile file = disk.openForReading(directory.resolve(name))) {
            long size = file.size();
            if (size > SMALL_BYTES_MAX) {
                throw new CtlException(
                        ExitCode.DAMAGED, directory.resolve(name) + " is unexpectedly large: " + size + " bytes");
            }
            ByteBuffer content = ByteBuffer.allocate((int) size);
            while (content.hasRemaining() && file.read(content, content.position()) >= 0) {
                continue;
            }
            return Optional.of(java.util.Arrays.copyOf(content.array(), content.position()));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (AccessDeniedException e) {
            throw sharing.explain(e);
        }
    }

    @Override
    public boolean create(String name, byte[] content) throws IOException {
        Path path = directory.resolve(name);
        createPrivateDirectory(path.getParent());
        Path temporary = temporary(path);
        try {
            write(temporary, content);
            createAtomically(path, temporary, content);
        } catch (FileAlreadyExistsException exists) {
            return false;
        } finally {
            Files.deleteIfExists(temporary);
        }
        disk.syncDirectory(path.getParent());
        return true;
    }

    /**
     * Creates the file atomically where hard links are supported. A partial lock file left by a killed process would
     * block all other processes for five minutes.
     */
    private void createAtomically(Path path, Path whole, byte[] content) throws IOException {
        try {
            Files.createLink(path, whole);
        } catch (FileAlreadyExistsException exists) {
            throw exists;
        } catch (UnsupportedOperationException | FileSystemException unsupported) {
            write(path, content);
        }
    }

    private static Path temporary(Path path) {
        return path.resolveSibling(temporaryName(path.getFileName().toString()));
    }

    /** Returns a temporary name in the same directory for writing a small file. Leftovers are cleaned up later. */
    public static String temporaryName(String name) {
        int slash = name.lastIndexOf('/') + 1;
        return name.substring(0, slash) + "." + name.substring(slash) + "." + UUID.randomUUID() + ".new";
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        Path path = directory.resolve(name);
        createPrivateDirectory(path.getParent());
        Path temporary = temporary(path);
        try {
            write(temporary, content);
            disk.rename(temporary, path);
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(temporary);
            throw e;
        }
        disk.syncDirectory(path.getParent());
    }

    /** Returns whether the name is that of a temporary file from {@link #create} or {@link #put}. */
    public static boolean isTemporary(String name) {
        return name.startsWith(".") && name.endsWith(".new");
    }

    private void write(Path path, byte[] content) throws IOException {
        try (DiskFile file = disk.create(path)) {
            restrict(path);
            file.write(ByteBuffer.wrap(content), 0);
            file.sync();
        }
    }

    @Override
    public boolean refresh(String name, byte[] content) throws IOException {
        Path path = directory.resolve(name);
        try (DiskFile file = disk.openForWriting(path)) {
            file.write(ByteBuffer.wrap(content), 0);
            file.sync();
        } catch (NoSuchFileException gone) {
            return false;
        }
        // If the file was deleted between the open and the write, the write was lost.
        return disk.exists(path);
    }

    @Override
    public boolean delete(String name) throws IOException {
        Path path = directory.resolve(name);
        try {
            disk.delete(path);
        } catch (NoSuchFileException e) {
            return false;
        }
        disk.syncDirectory(path.getParent());
        return true;
    }

    @Override
    public Path stage(String archive) throws IOException {
        Path incoming = directory.resolve(INCOMING);
        createPrivateDirectory(incoming);
        return incoming.resolve(archive);
    }

    @Override
    public void publish(String archive) throws IOException {
        Path target = directory.resolve(archive);
        if (disk.exists(target)) {
            throw new FileAlreadyExistsException(target.toString());
        }
        Path staged = stage(archive);
        boolean refused = !restrict(staged);
        boolean open = !BackupId.isEncrypted(archive)
                && !sharing.isShared()
                && ArchivePermissionCheck.isReadableByOthers(staged, directory);
        if (open && refused) {
            throw new RemoteStorageException(
                    ExitCode.REFUSED,
                    directory + ": other users could read the backup, because its file system does not allow setting"
                            + " file permissions",
                    ArchivePermissionCheck.REMEDY,
                    null);
        }
        disk.rename(staged, target);
        if (open) {
            warnings.accept(ArchivePermissionCheck.warning(target.toString()));
        }
        disk.syncDirectory(directory);
        disk.syncDirectory(staged.getParent());
    }

    @Override
    public void discard(String archive) throws IOException {
        Path incoming = directory.resolve(INCOMING);
        for (Path leftover : disk.list(incoming)) {
            String name = leftover.getFileName().toString().replaceFirst("^\\.+", "");
            if (name.equals(archive) || name.startsWith(archive + ".")) {
                if (Files.isDirectory(leftover, LinkOption.NOFOLLOW_LINKS)) {
                    deleteScratchDirectory(leftover);
                } else {
                    disk.delete(leftover);
                }
            }
        }
    }

    /** Skips another administrator's private directory, which would otherwise fail every backup. */
    private void deleteScratchDirectory(Path leftover) throws IOException {
        if (Files.isWritable(leftover)) {
            disk.deleteTree(leftover);
        } else {
            warnings.accept(leftover + " was left by another user's interrupted backup; delete it as root");
        }
    }

    @Override
    public Path file(String archive) {
        return directory.resolve(archive);
    }

    private void createPrivateDirectory(Path path) throws IOException {
        if (!disk.isDirectory(path)) {
            disk.createDirectories(path.getParent());
            // Some network shares accept permissions only at creation.
            Files.createDirectories(path, PosixFilePermissions.asFileAttribute(PRIVATE_DIRECTORY));
            disk.syncDirectory(path.getParent());
            restrict(path);
        }
    }

    /**
     * Restricts access to the owner and, in a shared repository, the directory's group.
     *
     * @return false if the file system rejects the change; only archives contain values, and {@link #publish} checks
     *     each archive
     */
    private boolean restrict(Path path) throws IOException {
        boolean shared = sharing.isShared();
        String access = Files.isDirectory(path) ? "rwx" : "rw-";
        boolean set = true;
        try {
            if (shared) { // subdirectories have no setgid bit, so their files do not inherit the group
                Files.setAttribute(
                        path, "unix:gid", Files.getAttribute(directory, "unix:gid"), LinkOption.NOFOLLOW_LINKS);
            }
            permissionSetter.set(path, PosixFilePermissions.fromString(access + (shared ? access : "---") + "---"));
        } catch (UnsupportedOperationException | FileSystemException unsupported) {
            set = false;
        }
        chownToDirectoryOwner(path);
        return set;
    }

    private void chownToDirectoryOwner(Path path) throws IOException {
        PosixFileAttributes whole = Files.readAttributes(directory, PosixFileAttributes.class);
        PosixFileAttributeView own =
                Files.getFileAttributeView(path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        if (IS_ROOT && !own.readAttributes().owner().equals(whole.owner())) {
            try {
                own.setOwner(whole.owner());
                own.setGroup(whole.group());
            } catch (FileSystemException ignored) {
                // The mount has a fixed owner for all files, or squashes root.
            }
        }
    }

    @Override
    public void normalizeOwnership() throws IOException {
        for (StorageItem item : IS_ROOT ? list("") : List.<StorageItem>of()) {
            Path path = directory.resolve(item.name());
            if (!item.directory() && !Files.isSymbolicLink(path)) {
                chownToDirectoryOwner(path);
            }
        }
        for (String subdirectory : List.of(CATALOG, MIRROR, INCOMING, LOCKS)) {
            Path path = directory.resolve(subdirectory);
            if (IS_ROOT && disk.isDirectory(path)) {
                chownToDirectoryOwner(path);
                for (Path each : disk.list(path)) {
                    chownToDirectoryOwner(each);
                }
            }
        }
    }
}
