package io.raftkv.ctl.service.repository.sftp;

import com.hierynomus.sshj.sftp.RemoteResourceSelector;
import io.raftkv.ctl.service.repository.sftp.SftpSession.Action;
import io.raftkv.ctl.service.repository.sftp.SftpSession.Call;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import net.schmizz.concurrent.Promise;
import net.schmizz.sshj.sftp.FileAttributes;
import net.schmizz.sshj.sftp.FileAttributes.Flag;
import net.schmizz.sshj.sftp.OpenMode;
import net.schmizz.sshj.sftp.PacketType;
import net.schmizz.sshj.sftp.RemoteDirectory;
import net.schmizz.sshj.sftp.RemoteResourceInfo;
import net.schmizz.sshj.sftp.RenameFlags;
import net.schmizz.sshj.sftp.Request;
import net.schmizz.sshj.sftp.Response;
import net.schmizz.sshj.sftp.SFTPEngine;
import net.schmizz.sshj.sftp.SFTPException;

/**
 * Performs file operations on an SFTP server. The server interprets the paths; relative paths start at the login
 * directory.
 */
final class SftpClient {
    /** The domain of the protocol extensions, which the file {@code PROTOCOL} of OpenSSH specifies. */
    static final String OPENSSH = "openssh.com";

    private static final String LINK = "hardlink";
    private static final String REPLACE = "posix-rename";
    private static final String SPACE = "statvfs";
    private static final String LIMITS = "limits";

    private static final FileAttributes PRIVATE_FILE =
            new FileAttributes.Builder().withPermissions(0600).build();
    private static final FileAttributes PRIVATE_DIRECTORY =
            new FileAttributes.Builder().withPermissions(0700).build();

    private static final int BLOCK_BYTES_MAX = 255 << 10;

    /** The maximum number of files to open at once. */
    private static final int HANDLES_MAX = 64;

    private final SftpSession session;
    private final SFTPEngine engine;
    private int blockBytes;

    SftpClient(SftpSession session) {
        this.session = session;
        this.engine = session.engine();
    }

    void close() {
        session.close();
    }

    boolean isLost() {
        return session.isLost();
    }

    private boolean supports(String extension) {
        return engine.supportsServerExtension(extension, OPENSSH);
    }

    private Request extended(String extension) {
        return engine.newExtendedRequest(extension + "@" + OPENSSH);
    }

    /** Sends an extended request whose reply consists of 64-bit numbers. */
    private LongBuffer requestNumbers(Request request) throws IOException {
        Response reply =
                session.call(() -> engine.request(request).retrieve().ensurePacketTypeIs(PacketType.EXTENDED_REPLY));
        return ByteBuffer.wrap(reply.getCompactData()).asLongBuffer();
    }

    /** Returns the call's result, or empty if its file does not exist. */
    private <T> Optional<T> ifExists(Call<T> call) throws IOException {
        try {
            return Optional.of(session.call(call));
        } catch (SftpException e) {
            if (e.isMissing()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Runs the action, and returns false if its file does not exist. */
    private boolean runIfExists(Action action) throws IOException {
        return ifExists(() -> {
                    action.run();
                    return true;
                })
                .isPresent();
    }

    /** Returns whether the server supports fsync. */
    boolean supportsFsync() {
        return supports(SftpFile.FSYNC);
    }

    /** Returns the number of bytes to read or write per request. */
    synchronized int blockBytes() throws IOException {
        if (blockBytes == 0) {
            blockBytes = SftpFile.BLOCK_BYTES;
            if (supports(LIMITS)) {
                LongBuffer limits = requestNumbers(extended(LIMITS));
                long readBytesMax = limits.get(1);
                long writeBytesMax = limits.get(2);
                blockBytes =
                        (int) Math.max(blockBytes, Math.min(Math.min(readBytesMax, writeBytesMax), BLOCK_BYTES_MAX));
            }
        }
        return blockBytes;
    }

    Optional<SftpDiskSpace> space(String path) throws IOException {
        if (!supports(SPACE)) {
            return Optional.empty();
        }
        LongBuffer statvfs = requestNumbers(extended(SPACE).putString(path));
        long unitBytes = statvfs.get(1);
        long availableUnits = statvfs.get(4);
        boolean readOnly = (statvfs.get(9) & 1) != 0;
        return Optional.of(new SftpDiskSpace(unitBytes * availableUnits, readOnly));
    }

    /** Returns a file's attributes without following symbolic links, or empty if the file does not exist. */
    Optional<FileAttributes> attributes(String path) throws IOException {
        return ifExists(() -> engine.lstat(path));
    }

    /** Opens a file. A new file is private. */
    SftpFile open(String path, OpenMode... modes) throws IOException {
        return session.call(() ->
                new SftpFile(session, path, requestOpen(path, Set.of(modes)).retrieve()));
    }

    private Promise<Response, SFTPException> requestOpen(String path, Set<OpenMode> modes) throws IOException {
        return engine.request(engine.newRequest(PacketType.OPEN)
                .putString(path)
                .putUInt32(OpenMode.toMask(modes))
                .putFileAttributes(modes.contains(OpenMode.CREAT) ? PRIVATE_FILE : FileAttributes.EMPTY));
    }

    /** Runs the rest of a transfer on this connection. */
    void run(SftpTransfer transfer) throws IOException {
        session.run(() -> transfer.run(this));
    }

    private static void writeAndClose(SftpFile file, byte[] content) throws IOException {
        OutputStream writes = file.new RemoteFileOutputStream();
        writes.write(content);
        file.commit(writes);
    }

    /** Creates a small file, which must not already exist. */
    void create(String path, byte[] content) throws IOException {
        session.run(() -> writeAndClose(open(path, OpenMode.WRITE, OpenMode.CREAT, OpenMode.EXCL), content));
    }

    /**
     * Overwrites an existing file.
     *
     * @return false if the file does not exist
     */
    boolean overwrite(String path, byte[] content) throws IOException {
        return runIfExists(() -> writeAndClose(open(path, OpenMode.WRITE), content));
    }

    /** Reads small files, skipping those that do not exist. Requests are pipelined to hide network latency. */
    Map<String, byte[]> read(List<String> paths, int bytesMax) throws IOException {
        Map<String, byte[]> contents = new HashMap<>();
        for (int from = 0; from < paths.size(); from += HANDLES_MAX) {
            List<String> batch = paths.subList(from, Math.min(from + HANDLES_MAX, paths.size()));
            session.run(() -> readBatch(batch, bytesMax, contents));
        }
        return contents;
    }

    private void readBatch(List<String> paths, int bytesMax, Map<String, byte[]> contents) throws IOException {
        Map<String, Promise<Response, SFTPException>> opening = new LinkedHashMap<>();
        for (String path : paths) {
            opening.put(path, requestOpen(path, Set.of(OpenMode.READ)));
        }
        Map<SftpFile, Call<byte[]>> reading = new LinkedHashMap<>();
        SftpException failure = null;
        for (String path : opening.keySet()) {
            try {
                SftpFile file = session.call(
                        () -> new SftpFile(session, path, opening.get(path).retrieve()));
                reading.put(file, file.requestContent(bytesMax));
            } catch (SftpException e) {
                failure = e.isMissing() ? failure : e;
            }
        }
        try {
            for (Map.Entry<SftpFile, Call<byte[]>> each : reading.entrySet()) {
                contents.put(each.getKey().getPath(), each.getValue().run());
            }
        } finally {
            for (SftpFile file : reading.keySet()) {
                file.close();
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /** Returns a directory's entries by name. */
    Map<String, FileAttributes> list(String path) throws IOException {
        List<RemoteResourceInfo> listed = session.call(() -> {
            try (RemoteDirectory directory = engine.openDir(path)) {
                return directory.scan(RemoteResourceSelector.ALL);
            }
        });
        Map<String, FileAttributes> entries = new HashMap<>();
        for (RemoteResourceInfo entry : listed) {
            FileAttributes given = entry.getAttributes();
            boolean isComplete = given.has(Flag.SIZE) && given.has(Flag.MODE) && given.has(Flag.ACMODTIME);
            Optional<FileAttributes> attributes = isComplete ? Optional.of(given) : attributes(entry.getPath());
            attributes.ifPresent(found -> entries.put(entry.getName(), found));
        }
        return entries;
    }

    /**
     * Removes a file.
     *
     * @return false if the file did not exist
     */
    boolean remove(String path) throws IOException {
        return runIfExists(() -> engine.remove(path));
    }

    void makeDirectory(String path) throws IOException {
        session.run(() -> engine.makeDir(path, PRIVATE_DIRECTORY));
    }

    /** Returns whether the server supports hard links, which can name a file without replacing an existing one. */
    boolean supportsHardLinks() {
        return supports(LINK);
    }

    void link(String path, String link) throws IOException {
        Request request = extended(LINK).putString(path).putString(link);
        session.run(() -> engine.request(request).retrieve().ensureStatusPacketIsOK());
    }

    /** Renames a file. Fails if the target exists, provided that the server follows the protocol. */
    void rename(String from, String to) throws IOException {
        session.run(() -> engine.rename(from, to, Set.of()));
    }

    /** Renames a file over any existing target, atomically if the server supports it. */
    void replace(String from, String to) throws IOException {
        if (supports(REPLACE)) {
            session.run(() -> engine.rename(from, to, Set.of(RenameFlags.OVERWRITE)));
            return;
        }
        try {
            rename(from, to);
        } catch (SftpException targetExists) {
            remove(to);
            rename(from, to);
        }
    }

    /** Fsyncs a directory to make changes to its entries durable, if the server supports it. */
    void fsyncDirectory(String path) throws IOException {
        if (!supportsFsync()) {
            return;
        }
        SftpFile directory;
        try {
            directory = open(path, OpenMode.READ);
        } catch (SftpException cannotOpenDirectory) {
            return;
        }
        try (directory) {
            session.run(directory::fsync);
        } catch (SftpException e) {
            if (!e.isUnsupported()) {
                throw e;
            }
        }
    }
}
