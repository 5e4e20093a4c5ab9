package io.raftkv.ctl.service.repository;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.RemoteStorageException;
import io.raftkv.disk.Disk;
import io.raftkv.disk.DiskFile;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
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
 * A directory of this machine, on its own disk or mounted. Only its owner may read it: archives hold every value. What
 * root adds, by hand or by a timer, belongs to that owner, too.
 */
public final class DirectoryStorage implements RepositoryStorage {
    /** Where archives lie until they are proven, with the marks of those who make them. */
    public static final String INCOMING = "incoming";

    /** Catalogue entries, locks and markers have less than two kilobytes. */
    private static final int SMALL_BYTES_MAX = 1 << 20;

    private static final Set<PosixFilePermission> PRIVATE_DIRECTORY = PosixFilePermissions.fromString("rwx------");

    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

    private final Disk disk;
    private final Path directory;

    private final PermissionSetter permissionSetter;
    private final Consumer<String> warnings;

    /** What {@code chmod} does. Shares refuse it, or only pretend. */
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
    }

    public static DirectoryStorage of(Path directory) {
        return new DirectoryStorage(new LocalDisk(), directory);
    }

    /** @param warnings hears of each archive that others can read */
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

    /** Written as a whole: half a lock, left by a killed process, would block everybody for five minutes. */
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

    /** For a small file in the same directory until it is written. What is left of it later is cleared away. */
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

    /** Whether this is what {@link #create} and {@link #put} write before they give it its name. */
    static boolean isTemporary(String name) {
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
        // It may have been removed between the two; then what was written went nowhere.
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
        boolean open = !BackupId.isEncrypted(archive) && ArchivePermissions.isReadableByOthers(staged, directory);
        if (open && refused) {
            throw new RemoteStorageException(
                    ExitCode.REFUSED,
                    directory + ": other users could read the backup, because its file system does not allow setting"
                            + " file permissions",
                    ArchivePermissions.REMEDY,
                    null);
        }
        disk.rename(staged, target);
        if (open) {
            warnings.accept(ArchivePermissions.warning(target.toString()));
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
                    disk.deleteTree(leftover);
                } else {
                    disk.delete(leftover);
                }
            }
        }
    }

    @Override
    public Path file(String archive) {
        return directory.resolve(archive);
    }

    private void createPrivateDirectory(Path path) throws IOException {
        if (!disk.isDirectory(path)) {
            disk.createDirectories(path.getParent());
            // With its mode from the start: some shares take one only then.
            Files.createDirectories(path, PosixFilePermissions.asFileAttribute(PRIVATE_DIRECTORY));
            disk.syncDirectory(path.getParent());
            restrict(path);
        }
    }

    /** @return false if the file system refuses; only archives hold values, and {@link #publish} looks at each */
    private boolean restrict(Path path) throws IOException {
        boolean set = true;
        try {
            permissionSetter.set(
                    path, Files.isDirectory(path) ? PRIVATE_DIRECTORY : PosixFilePermissions.fromString("rw-------"));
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
                // A mount that gives all files one owner, or one that trusts no other machine's root.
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
        for (String subdirectory : List.of(Repository.CATALOG, INCOMING, RepositoryLock.DIRECTORY)) {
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
