package io.raftkv.ctl.service.repository.sftp;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.SftpHost;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.ctl.base.output.RemoteStorageException;
import io.raftkv.ctl.service.repository.catalog.BackupId;
import io.raftkv.ctl.service.repository.storage.ArchivePermissionCheck;
import io.raftkv.ctl.service.repository.storage.DirectoryStorage;
import io.raftkv.ctl.service.repository.storage.LocalArchiveCache;
import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import io.raftkv.ctl.service.repository.storage.StorageItem;
import java.io.IOException;
import java.io.OutputStream;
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
import net.schmizz.sshj.sftp.FileAttributes;
import net.schmizz.sshj.sftp.FileMode;

/**
 * Stores a backup repository in a directory on an SFTP server. Only the owner may read it, because archives contain all
 * values.
 */
public final class SftpStorage implements RepositoryStorage {
    private static final int SMALL_BYTES_MAX = 1 << 20;
    /** The maximum number of connection attempts without progress. */
    private static final int ATTEMPTS_MAX = 4;

    private static final long PAUSE_MILLIS = 1_000;

    /** Below this size, reading an archive back is as fast as checking whether the host has a shell. */
    private static final long REMOTE_DIGEST_BYTES_MIN = 8 << 20;

    private static final Duration DIGEST_TIMEOUT = Duration.ofMinutes(1);
    private static final long DIGEST_BYTES_PER_SECOND = 10 << 20;

    private final SftpLocation sftpLocation;
    private final String shown;
    private final SftpHost server;
    private final LocalArchiveCache local;
    private final Output output;
    private final Set<String> knownDirectories = new HashSet<>();
    private volatile SftpClient files;
    private volatile boolean closed;
    private boolean hasShell = true;

    /** @param shown the address to display, in a form that can be pasted into a shell */
    public SftpStorage(
            SftpLocation sftpLocation, String shown, SftpHost server, LocalArchiveCache local, Output output) {
        this.sftpLocation = sftpLocation;
        this.shown = shown;
        this.server = server;
        this.local = local;
        this.output = output;
    }

    @FunctionalInterface
    private interface RetryableOperation<T> {
        /**
         * Runs the operation.
         *
         * @param isRetry whether this is a retry, in which case an earlier attempt may have succeeded and lost only its
         *     response
         */
        T run(SftpClient files, boolean isRetry) throws IOException;
    }

    private synchronized SftpClient client() throws IOException {
        if (closed) {
            throw new IOException("the connection to " + shown + " is closed");
        }
        if (files == null || files.isLost()) {
            boolean first = files == null;
            files = new SftpClient(session());
            if (first && !files.supportsFsync()) {
                output.warnUnlessQuiet(sftpLocation.address().key()
                        + ": this server does not support fsync; if it loses power, it may lose the last backup");
            }
        }
        return files;
    }

    private SftpSession session() throws IOException {
        try {
            return SftpSession.open(server.connect(), sftpLocation.address().key());
        } catch (HostException noSsh) {
            throw new RemoteStorageException(
                    noSsh.exitCode(), noSsh.getMessage(), noSsh.remedy().orElse(null), noSsh);
        }
    }

    /** Runs an idempotent operation, reconnecting and retrying if the connection is lost. */
    private <T> T execute(RetryableOperation<T> retryableOperation) throws IOException {
        try {
            return withRetries(retryableOperation);
        } catch (SftpConnectionLostException e) {
            throw e.toUserError();
        }
    }

    private <T> T withRetries(RetryableOperation<T> retryableOperation) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return retryableOperation.run(client(), attempt > 1);
            } catch (SftpConnectionLostException e) {
                if (!e.isRetryable() || attempt == ATTEMPTS_MAX || neverConnected() || closed) {
                    throw e;
                }
                output.warnUnlessQuiet(e.getMessage() + "; reconnecting");
                backOff(attempt);
            }
        }
    }

    private synchronized boolean neverConnected() {
        return files == null;
    }

    private static void backOff(int attempt) {
        try {
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS * attempt * attempt);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CtlException(ExitCode.INTERRUPTED, "interrupted while reconnecting", null, e);
        }
    }

    /** Runs a transfer, resuming on new connections for as long as it makes progress. */
    private void runTransfer(SftpTransfer transfer) throws IOException {
        while (true) {
            long before = transfer.doneBytes();
            try {
                withRetries((client, isRetry) -> {
                    client.run(transfer);
                    return true;
                });
                return;
            } catch (SftpConnectionLostException e) {
                if (!e.isRetryable() || transfer.doneBytes() == before) {
                    throw e.toUserError();
                }
            }
        }
    }

    private String path(String name) {
        return name.isEmpty() ? sftpLocation.directory() : sftpLocation.directory() + "/" + name;
    }

    private static String parent(String path) {
        int slash = path.lastIndexOf('/');
        return slash < 0 ? "." : slash == 0 ? "/" : path.substring(0, slash);
    }

    private static String incoming(String archive) {
        return DirectoryStorage.INCOMING + "/" + archive;
    }

    @Override
    public String displayLocation(String name) {
        return sftpLocation.address().key() + (name.isEmpty() ? "" : "/" + name);
    }

    /** Diagnoses a failed write. Most servers report only a generic failure. */
    private IOException writeError(SftpClient client, String name, SftpException e) throws IOException {
        String where = displayLocation(name);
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
        Optional<SftpDiskSpace> space = client.space(sftpLocation.directory());
        if (space.isPresent() && space.get().readOnly()) {
            return new RemoteStorageException(
                    ExitCode.NOT_WRITABLE,
                    where + ": its file system is mounted read-only",
                    "check that host for disk errors",
                    e);
        }
        String remedy = command("free up disk space on the server: raftkvctl backup prune --repo %s", location());
        return space.isPresent() && space.get().freeBytes() < SMALL_BYTES_MAX
                ? new RemoteStorageException(ExitCode.NO_ROOM, where + ": the server's disk is full", remedy, e)
                : new RemoteStorageException(
                        ExitCode.NO_ROOM,
                        where + ": the write failed without a specific reason ('" + e.getMessage()
                                + "'); the server has free disk space, so a quota was probably exceeded",
                        remedy,
                        e);
    }

    @Override
    public String location() {
        return shown;
    }

    @Override
    public List<StorageItem> list(String directory) throws IOException {
        String name = directory.replaceAll("/+$", "");
        return execute((client, isRetry) -> {
            Map<String, FileAttributes> entries;
            try {
                entries = client.list(path(name));
            } catch (SftpException e) {
                Optional<FileAttributes> remote = client.attributes(path(name));
                if (remote.isEmpty()) {
                    return List.<StorageItem>of();
                }
                if (remote.get().getType() != FileMode.Type.DIRECTORY) {
                    throw new NotDirectoryException(displayLocation(name));
                }
                throw readError(name, e);
            }
            return entries.entrySet().stream()
                    .map(each -> new StorageItem(
                            each.getKey(),
                            each.getValue().getType() != FileMode.Type.REGULAR,
                            each.getValue().getSize(),
                            Instant.ofEpochSecond(
                                    Integer.toUnsignedLong((int) each.getValue().getMtime()))))
                    .sorted(Comparator.comparing(StorageItem::name))
                    .toList();
        });
    }

    private IOException readError(String name, SftpException e) {
        return e.isDenied()
                ? new RemoteStorageException(
                        ExitCode.ACCESS_DENIED,
                        displayLocation(name) + ": this account does not have read permission",
                        "log in as the owner of the repository: sftp://USER@HOST/PATH",
                        e)
                : new FileSystemException(displayLocation(name), null, e.getMessage());
    }

    @Override
    public Optional<Long> size(String name) throws IOException {
        return execute((client, isRetry) -> client.attributes(path(name))).map(FileAttributes::getSize);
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
        return execute((client, isRetry) -> {
            Map<String, byte[]> contents;
            try {
                contents = client.read(
                        names.stream().map(name -> path(prefix + name)).toList(), SMALL_BYTES_MAX);
            } catch (SftpException e) {
                throw readError(prefix + names.get(0), e);
            }
            Map<String, byte[]> byName = new TreeMap<>();
            names.forEach(name -> byName.put(name, contents.get(path(prefix + name))));
            byName.values().removeIf(Objects::isNull);
            return byName;
        });
    }

    @Override
    public boolean create(String name, byte[] content) throws IOException {
        return execute((client, isRetry) -> {
            // No other process writes identical content, so a match means that the earlier attempt succeeded.
            if (isRetry
                    && Arrays.equals(
                            content,
                            client.read(List.of(path(name)), SMALL_BYTES_MAX).get(path(name)))) {
                return true;
            }
            String path = path(name);
            String tempPath = path(DirectoryStorage.temporaryName(name));
            try {
                makeDirectory(client, parent(path));
                client.create(tempPath, content);
                boolean created = createExclusively(client, path, tempPath, content);
                client.remove(tempPath);
                client.fsyncDirectory(parent(path));
                return created;
            } catch (SftpException e) {
                throw writeError(client, name, e);
            }
        });
    }

    /**
     * Creates the file exclusively, with a hard link if possible. A partial lock file left by a dropped connection
     * would block all processes for five minutes.
     */
    private static boolean createExclusively(SftpClient client, String path, String tempPath, byte[] content)
            throws IOException {
        if (client.supportsHardLinks()) {
            try {
                client.link(tempPath, path);
                return true;
            } catch (SftpException e) {
                if (client.attributes(path).isPresent()) {
                    return false;
                }
            }
        }
        try {
            client.create(path, content);
            return true;
        } catch (SftpException e) {
            if (client.attributes(path).isPresent()) {
                return false;
            }
            throw e;
        }
    }

    /** Creates a directory and its parents, each at most once. */
    private void makeDirectory(SftpClient client, String path) throws IOException {
        synchronized (knownDirectories) {
            if (knownDirectories.contains(path)) {
                return;
            }
        }
        Optional<FileAttributes> remote = client.attributes(path);
        if (remote.isEmpty()) {
            if (!path.equals(parent(path))) {
                makeDirectory(client, parent(path));
            }
            try {
                client.makeDirectory(path);
            } catch (SftpException e) {
                if (client.attributes(path).isEmpty()) {
                    throw e;
                }
            }
            client.fsyncDirectory(parent(path));
        }
        synchronized (knownDirectories) {
            knownDirectories.add(path);
        }
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        execute((client, isRetry) -> {
            String path = path(name);
            String tempPath = path(DirectoryStorage.temporaryName(name));
            try {
                makeDirectory(client, parent(path));
                client.create(tempPath, content);
                client.replace(tempPath, path);
                client.fsyncDirectory(parent(path));
                return true;
            } catch (SftpException e) {
                throw writeError(client, name, e);
            }
        });
    }

    @Override
    public boolean refresh(String name, byte[] content) throws IOException {
        return execute((client, isRetry) -> {
            try {
                // If the file was removed after it was opened, the write was lost.
                return client.overwrite(path(name), content)
                        && client.attributes(path(name)).isPresent();
            } catch (SftpException e) {
                throw writeError(client, name, e);
            }
        });
    }

    @Override
    public boolean delete(String name) throws IOException {
        return execute((client, isRetry) -> {
            try {
                boolean deleted = client.remove(path(name));
                client.fsyncDirectory(parent(path(name)));
                return deleted || isRetry;
            } catch (SftpException e) {
                throw writeError(client, name, e);
            }
        });
    }

    @Override
    public Path stage(String archive) throws IOException {
        return local.staged(archive);
    }

    @Override
    public void uploadStaged(String archive) throws IOException {
        String path = path(incoming(archive));
        requireDiskSpace(archive, Files.size(stage(archive)));
        local.upload(archive, (file, progress) -> {
            try (FileChannel from = FileChannel.open(file, StandardOpenOption.READ)) {
                SftpUpload upload = new SftpUpload(from, path, progress);
                runTransfer(upload);
                verifyUpload(archive, upload.sha256Hex(), upload.sizeBytes);
            } catch (SftpException e) {
                throw writeError(client(), incoming(archive), e);
            }
        });
    }

    private void requireDiskSpace(String archive, long bytes) throws IOException {
        execute((client, isRetry) -> {
            try {
                makeDirectory(client, path(DirectoryStorage.INCOMING));
            } catch (SftpException e) {
                throw writeError(client, DirectoryStorage.INCOMING, e);
            }
            Optional<SftpDiskSpace> space = client.space(sftpLocation.directory());
            if (space.isPresent() && space.get().freeBytes() < bytes) {
                throw new RemoteStorageException(
                        ExitCode.NO_ROOM,
                        sftpLocation.address().key() + " has "
                                + HumanSize.format(space.get().freeBytes()) + " free, but " + archive + " needs "
                                + HumanSize.format(bytes),
                        command("free up disk space on the server: raftkvctl backup prune --repo %s", location()),
                        null);
            }
            return true;
        });
    }

    /** Verifies the upload by hashing it on the server if the account has a shell, or else by reading it back. */
    private void verifyUpload(String archive, String expectedSha256, long bytes) throws IOException {
        Optional<String> remote = Optional.empty();
        if (hasShell && bytes >= REMOTE_DIGEST_BYTES_MIN) {
            try (ProgressBar ignored = output.waiting("verify " + archive)) {
                remote = server.sha256(
                        path(incoming(archive)), DIGEST_TIMEOUT.plusSeconds(bytes / DIGEST_BYTES_PER_SECOND));
            }
            hasShell = remote.isPresent();
        }
        if (remote.isEmpty()) {
            remote = Optional.of(readBack(archive, bytes));
        }
        if (!remote.get().equals(expectedSha256)) {
            throw new RemoteStorageException(
                    ExitCode.DAMAGED,
                    displayLocation(incoming(archive)) + " does not match the uploaded data",
                    "check that host for disk errors, then run the command again",
                    null);
        }
    }

    private String readBack(String archive, long bytes) throws IOException {
        try (ProgressBar shown = output.progress("read back " + archive, bytes)) {
            BackupProgressListener progress = (done, total) -> shown.advanceTo(done);
            SftpDownload download =
                    new SftpDownload(path(incoming(archive)), bytes, OutputStream.nullOutputStream(), progress);
            runTransfer(download);
            return download.sha256Hex();
        }
    }

    @Override
    public void publish(String archive) throws IOException {
        AtomicBoolean renameSent = new AtomicBoolean();
        execute((client, isRetry) -> {
            String from = path(incoming(archive));
            String to = path(archive);
            boolean remote = client.attributes(to).isPresent();
            if (remote && !renameSent.get()) {
                throw new FileAlreadyExistsException(displayLocation(archive));
            }
            try {
                if (remote) {
                    client.remove(from); // the earlier rename succeeded, but its response was lost
                } else {
                    renameSent.set(true);
                    client.rename(from, to);
                }
                client.fsyncDirectory(sftpLocation.directory());
                client.fsyncDirectory(parent(from));
                if (!BackupId.isEncrypted(archive)
                        && ArchivePermissionCheck.isReadableByOthers(mode(client, to), mode(client, path(".")))) {
                    output.warn(ArchivePermissionCheck.warning(displayLocation(archive)));
                }
                return true;
            } catch (SftpException e) {
                throw writeError(client, archive, e);
            }
        });
    }

    private static int mode(SftpClient client, String path) throws IOException {
        return client.attributes(path).map(each -> each.getMode().getMask()).orElse(0);
    }

    @Override
    public void discard(String archive) throws IOException {
        local.release(archive);
        for (StorageItem leftover : list(DirectoryStorage.INCOMING)) {
            String name = leftover.name().replaceFirst("^\\.+", "");
            if (!leftover.directory() && (name.equals(archive) || name.startsWith(archive + "."))) {
                delete(incoming(leftover.name()));
            }
        }
    }

    @Override
    public Path file(String archive) throws IOException {
        FileAttributes remote = execute((client, isRetry) -> client.attributes(path(archive)))
                .orElseThrow(() -> new NoSuchFileException(displayLocation(archive)));
        return local.fetch(archive, remote.getSize(), (file, progress) -> {
            try (OutputStream to = Files.newOutputStream(file, StandardOpenOption.CREATE_NEW)) {
                runTransfer(new SftpDownload(path(archive), remote.getSize(), to, progress));
            } catch (SftpException e) {
                throw readError(archive, e);
            }
        });
    }

    @Override
    public Path localPath(String archive) throws IOException {
        return local.staged(archive);
    }

    @Override
    public void release(String archive) throws IOException {
        local.release(archive);
    }

    /** Ends the session without waiting for requests in progress, which then fail. */
    public void close() {
        closed = true;
        if (files != null) {
            files.close();
        }
    }
}
