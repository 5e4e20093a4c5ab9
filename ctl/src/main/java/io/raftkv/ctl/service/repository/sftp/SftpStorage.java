package io.raftkv.ctl.service.repository.sftp;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupProgress;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.SftpHost;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.ctl.base.output.RemoteStorageException;
import io.raftkv.ctl.service.repository.ArchivePermissions;
import io.raftkv.ctl.service.repository.BackupId;
import io.raftkv.ctl.service.repository.DirectoryStorage;
import io.raftkv.ctl.service.repository.LocalArchiveCache;
import io.raftkv.ctl.service.repository.RepositoryStorage;
import io.raftkv.ctl.service.repository.StorageItem;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/** A directory of an SFTP server. Only its owner may read it: archives hold every value. */
public final class SftpStorage implements RepositoryStorage {
    private static final int SMALL_BYTES_MAX = 1 << 20;
    /** A connection that breaks is made again this often, as long as nothing gets on. */
    private static final int ATTEMPTS_MAX = 4;

    private static final long PAUSE_MILLIS = 1_000;

    /** Below it, reading an archive back takes no longer than asking whether the host has a shell. */
    private static final long DIGEST_THERE_BYTES_MIN = 8 << 20;

    private static final Duration DIGEST_MAX = Duration.ofMinutes(1);
    private static final long DIGEST_BYTES_PER_SECOND = 10 << 20;

    private final SftpLocation place;
    private final String shown;
    private final SftpHost server;
    private final LocalArchiveCache local;
    private final Output output;
    private final Set<String> made = new HashSet<>();
    private SftpClient files;
    private boolean shell = true;

    /** @param shown its address for people, as a shell takes it */
    public SftpStorage(SftpLocation place, String shown, SftpHost server, LocalArchiveCache local, Output output) {
        this.place = place;
        this.shown = shown;
        this.server = server;
        this.local = local;
        this.output = output;
    }

    @FunctionalInterface
    private interface RetryableOperation<T> {
        /** @param again whether an earlier attempt may have done it, and its answer was lost */
        T run(SftpClient files, boolean again) throws IOException;
    }

    private synchronized SftpClient connected() throws IOException {
        if (files == null || files.isLost()) {
            boolean first = files == null;
            files = new SftpClient(session());
            if (first && !files.canForce()) {
                output.remark(place.address().key()
                        + ": this server does not support fsync; if it loses power, it may lose the last backup");
            }
        }
        return files;
    }

    private SftpSession session() throws IOException {
        try {
            return SftpSession.open(server.connect(), place.address().key());
        } catch (HostException noSsh) {
            throw new RemoteStorageException(
                    noSsh.exitCode(), noSsh.getMessage(), noSsh.remedy().orElse(null), noSsh);
        }
    }

    /** Does something that does no harm when it is done twice, over another connection if one breaks. */
    private <T> T persistently(RetryableOperation<T> work) throws IOException {
        try {
            return repeated(work);
        } catch (SftpConnectionLostException e) {
            throw e.forPeople();
        }
    }

    private <T> T repeated(RetryableOperation<T> work) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return work.run(connected(), attempt > 1);
            } catch (SftpConnectionLostException e) {
                if (!e.isWorthAnother() || attempt == ATTEMPTS_MAX || neverConnected()) {
                    throw e;
                }
                output.remark(e.getMessage() + "; reconnecting");
                pause(attempt);
            }
        }
    }

    private synchronized boolean neverConnected() {
        return files == null;
    }

    private static void pause(int attempt) {
        try {
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS * attempt * attempt);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CtlException(ExitCode.INTERRUPTED, "interrupted while reconnecting", null, e);
        }
    }

    /** Goes on over new connections as long as they bring it further. */
    private void move(SftpTransfer transfer) throws IOException {
        while (true) {
            long before = transfer.doneBytes();
            try {
                repeated((connected, again) -> {
                    transfer.run(connected);
                    return true;
                });
                return;
            } catch (SftpConnectionLostException e) {
                if (!e.isWorthAnother() || transfer.doneBytes() == before) {
                    throw e.forPeople();
                }
            }
        }
    }

    private String path(String name) {
        return name.isEmpty() ? place.directory() : place.directory() + "/" + name;
    }

    private static String parent(String path) {
        int slash = path.lastIndexOf('/');
        return slash < 0 ? "." : slash == 0 ? "/" : path.substring(0, slash);
    }

    private static String incoming(String archive) {
        return DirectoryStorage.INCOMING + "/" + archive;
    }

    @Override
    public String whereabouts(String name) {
        return place.address().key() + (name.isEmpty() ? "" : "/" + name);
    }

    /** Why the server refused to write something. Most of them only say that it failed. */
    private IOException explained(SftpClient connected, String name, SftpException e) throws IOException {
        String where = whereabouts(name);
        if (e.isDenied()) {
            return new RemoteStorageException(
                    ExitCode.NOT_WRITABLE,
                    where + ": this account does not have write permission",
                    "change the directory's owner or mode on the host, or use a directory that the account owns",
                    e);
        }
        if (e.isMissing()) {
            return new NoSuchFileException(where);
        }
        Optional<SftpDiskSpace> space = connected.space(place.directory());
        if (space.isPresent() && space.get().readOnly()) {
            return new RemoteStorageException(
                    ExitCode.NOT_WRITABLE,
                    where + ": its file system is mounted read-only",
                    "check that host for disk errors",
                    e);
        }
        String free = "free up disk space on the server: raftkvctl backup prune --repo " + location();
        return space.isPresent() && space.get().freeBytes() < SMALL_BYTES_MAX
                ? new RemoteStorageException(ExitCode.NO_ROOM, where + ": the server's disk is full", free, e)
                : new RemoteStorageException(
                        ExitCode.NO_ROOM,
                        where + ": the write failed without a specific reason ('" + e.getMessage()
                                + "'); the server has free disk space, so a quota was probably exceeded",
                        free,
                        e);
    }

    @Override
    public String location() {
        return shown;
    }

    @Override
    public List<StorageItem> list(String directory) throws IOException {
        String name = directory.replaceAll("/+$", "");
        return persistently((connected, again) -> {
            Map<String, SftpAttributes> found;
            try {
                found = connected.list(path(name));
            } catch (SftpException e) {
                Optional<SftpAttributes> there = connected.attributes(path(name));
                if (there.isEmpty()) {
                    return List.<StorageItem>of();
                }
                if (!there.get().isDirectory()) {
                    throw new NotDirectoryException(whereabouts(name));
                }
                throw unreadable(name, e);
            }
            return found.entrySet().stream()
                    .map(each -> new StorageItem(
                            each.getKey(),
                            !each.getValue().isRegular(),
                            each.getValue().sizeBytes(),
                            Instant.ofEpochSecond(each.getValue().modifiedSeconds())))
                    .sorted(Comparator.comparing(StorageItem::name))
                    .toList();
        });
    }

    private IOException unreadable(String name, SftpException e) {
        return e.isDenied()
                ? new RemoteStorageException(
                        ExitCode.ACCESS_DENIED,
                        whereabouts(name) + ": this account does not have read permission",
                        "log in as the owner of the repository: sftp://USER@HOST/PATH",
                        e)
                : new FileSystemException(whereabouts(name), null, e.getMessage());
    }

    @Override
    public Optional<byte[]> read(String name) throws IOException {
        return Optional.ofNullable(readAll("", List.of(name)).get(name));
    }

    @Override
    public Map<String, byte[]> readAll(String directory, Predicate<String> wanted) throws IOException {
        List<String> names =
                list(directory).stream().map(StorageItem::name).filter(wanted).toList();
        return readAll(directory + "/", names);
    }

    private Map<String, byte[]> readAll(String prefix, List<String> names) throws IOException {
        return persistently((connected, again) -> {
            Map<String, byte[]> contents;
            try {
                contents = connected.read(
                        names.stream().map(name -> path(prefix + name)).toList(), SMALL_BYTES_MAX);
            } catch (SftpException e) {
                throw unreadable(prefix + names.get(0), e);
            }
            Map<String, byte[]> byName = new TreeMap<>();
            names.forEach(name -> byName.put(name, contents.get(path(prefix + name))));
            byName.values().removeIf(Objects::isNull);
            return byName;
        });
    }

    @Override
    public boolean create(String name, byte[] content) throws IOException {
        return persistently((connected, again) -> {
            // It was given, and only the answer was lost: no other process writes the same into it.
            if (again
                    && Arrays.equals(
                            content,
                            connected.read(List.of(path(name)), SMALL_BYTES_MAX).get(path(name)))) {
                return true;
            }
            String path = path(name);
            String whole = path(DirectoryStorage.temporaryName(name));
            try {
                makeDirectory(connected, parent(path));
                connected.create(whole, content);
                boolean given = claim(connected, path, whole, content);
                connected.remove(whole);
                connected.forceDirectory(parent(path));
                return given;
            } catch (SftpException e) {
                throw explained(connected, name, e);
            }
        });
    }

    /** Written as a whole: half a lock, left by a broken connection, would block everybody for five minutes. */
    private static boolean claim(SftpClient connected, String path, String whole, byte[] content) throws IOException {
        if (connected.canLink()) {
            try {
                connected.link(whole, path);
                return true;
            } catch (SftpException e) {
                if (connected.attributes(path).isPresent()) {
                    return false;
                }
            }
        }
        try {
            connected.create(path, content);
            return true;
        } catch (SftpException e) {
            if (connected.attributes(path).isPresent()) {
                return false;
            }
            throw e;
        }
    }

    /** With all above it; each is made once only. */
    private void makeDirectory(SftpClient connected, String path) throws IOException {
        synchronized (made) {
            if (made.contains(path)) {
                return;
            }
        }
        Optional<SftpAttributes> there = connected.attributes(path);
        if (there.isEmpty()) {
            if (!path.equals(parent(path))) {
                makeDirectory(connected, parent(path));
            }
            try {
                connected.makeDirectory(path);
            } catch (SftpException e) {
                if (connected.attributes(path).isEmpty()) {
                    throw e;
                }
            }
            connected.forceDirectory(parent(path));
        }
        synchronized (made) {
            made.add(path);
        }
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        persistently((connected, again) -> {
            String path = path(name);
            String whole = path(DirectoryStorage.temporaryName(name));
            try {
                makeDirectory(connected, parent(path));
                connected.create(whole, content);
                connected.replace(whole, path);
                connected.forceDirectory(parent(path));
                return true;
            } catch (SftpException e) {
                throw explained(connected, name, e);
            }
        });
    }

    @Override
    public boolean refresh(String name, byte[] content) throws IOException {
        return persistently((connected, again) -> {
            try {
                // It may have been removed between the two; then what was written went nowhere.
                return connected.overwrite(path(name), content)
                        && connected.attributes(path(name)).isPresent();
            } catch (SftpException e) {
                throw explained(connected, name, e);
            }
        });
    }

    @Override
    public boolean delete(String name) throws IOException {
        return persistently((connected, again) -> {
            try {
                boolean deleted = connected.remove(path(name));
                connected.forceDirectory(parent(path(name)));
                return deleted || again;
            } catch (SftpException e) {
                throw explained(connected, name, e);
            }
        });
    }

    @Override
    public Path stage(String archive) throws IOException {
        return local.staged(archive);
    }

    @Override
    public void deliver(String archive) throws IOException {
        String path = path(incoming(archive));
        requireRoom(archive, Files.size(stage(archive)));
        local.send(archive, (file, progress) -> {
            try (FileChannel from = FileChannel.open(file, StandardOpenOption.READ)) {
                SftpUpload upload = new SftpUpload(from, path, progress);
                move(upload);
                requireSame(archive, upload.sha256Hex(), upload.sizeBytes);
            } catch (SftpException e) {
                throw explained(connected(), incoming(archive), e);
            }
        });
    }

    private void requireRoom(String archive, long bytes) throws IOException {
        persistently((connected, again) -> {
            try {
                makeDirectory(connected, path(DirectoryStorage.INCOMING));
            } catch (SftpException e) {
                throw explained(connected, DirectoryStorage.INCOMING, e);
            }
            Optional<SftpDiskSpace> space = connected.space(place.directory());
            if (space.isPresent() && space.get().freeBytes() < bytes) {
                throw new RemoteStorageException(
                        ExitCode.NO_ROOM,
                        place.address().key() + " has "
                                + HumanSize.of(space.get().freeBytes()) + " free, but " + archive + " needs "
                                + HumanSize.of(bytes),
                        "free up disk space on the server: raftkvctl backup prune --repo " + location(),
                        null);
            }
            return true;
        });
    }

    /** Read back there if this account has a shell; the bytes of others come back here. */
    private void requireSame(String archive, String sent, long bytes) throws IOException {
        Optional<String> there = Optional.empty();
        if (shell && bytes >= DIGEST_THERE_BYTES_MIN) {
            try (ProgressBar ignored = output.waiting("verify " + archive)) {
                there = server.sha256(path(incoming(archive)), DIGEST_MAX.plusSeconds(bytes / DIGEST_BYTES_PER_SECOND));
            }
            shell = there.isPresent();
        }
        if (there.isEmpty()) {
            there = Optional.of(readBack(archive, bytes));
        }
        if (!there.get().equals(sent)) {
            throw new RemoteStorageException(
                    ExitCode.DAMAGED,
                    whereabouts(incoming(archive)) + " does not match the uploaded data",
                    "check that host for disk errors, then run the command again",
                    null);
        }
    }

    private String readBack(String archive, long bytes) throws IOException {
        try (ProgressBar shown = output.progress("read back " + archive, bytes)) {
            BackupProgress progress = (done, total) -> shown.reach(done);
            SftpDownload back = new SftpDownload(path(incoming(archive)), bytes, DownloadSink.NOWHERE, progress);
            move(back);
            return back.sha256Hex();
        }
    }

    @Override
    public void publish(String archive) throws IOException {
        AtomicBoolean asked = new AtomicBoolean();
        persistently((connected, again) -> {
            String from = path(incoming(archive));
            String to = path(archive);
            boolean there = connected.attributes(to).isPresent();
            if (there && !asked.get()) {
                throw new FileAlreadyExistsException(whereabouts(archive));
            }
            try {
                if (there) {
                    connected.remove(from); // it has its name, and only the answer was lost
                } else {
                    asked.set(true);
                    connected.rename(from, to);
                }
                connected.forceDirectory(place.directory());
                connected.forceDirectory(parent(from));
                if (!BackupId.isEncrypted(archive)
                        && ArchivePermissions.is(mode(connected, to), mode(connected, path(".")))) {
                    output.warn(ArchivePermissions.warning(whereabouts(archive)));
                }
                return true;
            } catch (SftpException e) {
                throw explained(connected, archive, e);
            }
        });
    }

    private static int mode(SftpClient connected, String path) throws IOException {
        return connected.attributes(path).map(SftpAttributes::mode).orElse(0);
    }

    @Override
    public void discard(String archive) throws IOException {
        local.release(archive);
        for (StorageItem left : list(DirectoryStorage.INCOMING)) {
            String name = left.name().replaceFirst("^\\.+", "");
            if (!left.directory() && (name.equals(archive) || name.startsWith(archive + "."))) {
                delete(incoming(left.name()));
            }
        }
    }

    @Override
    public Path file(String archive) throws IOException {
        SftpAttributes there = persistently((connected, again) -> connected.attributes(path(archive)))
                .orElseThrow(() -> new NoSuchFileException(whereabouts(archive)));
        return local.fetch(archive, there.sizeBytes(), (file, progress) -> {
            try (FileChannel to = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
                move(new SftpDownload(path(archive), there.sizeBytes(), DownloadSink.of(to), progress));
            } catch (SftpException e) {
                throw unreadable(archive, e);
            }
        });
    }

    @Override
    public Path place(String archive) throws IOException {
        return local.staged(archive);
    }

    @Override
    public void release(String archive) throws IOException {
        local.release(archive);
    }
}
