package io.raftkv.ctl.service.repository.sftp;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Performs file operations on an SFTP server. The server interprets the paths; relative paths start at the login
 * directory.
 */
final class SftpClient {
    private static final int OPEN = 3;
    private static final int CLOSE = 4;
    private static final int READ = 5;
    private static final int WRITE = 6;
    private static final int LSTAT = 7;
    private static final int FSTAT = 8;
    private static final int OPENDIR = 11;
    private static final int READDIR = 12;
    private static final int REMOVE = 13;
    private static final int MKDIR = 14;
    private static final int RENAME = 18;
    private static final int EXTENDED = 200;

    private static final int STATUS = 101;
    private static final int DATA = 103;

    private static final int FOR_READING = 0x1;
    private static final int FOR_WRITING = 0x2;
    private static final int CREATE = 0x8;
    private static final int TRUNCATE = 0x10;
    private static final int EXCLUSIVE = 0x20;

    private static final String FSYNC = "fsync@openssh.com";
    private static final String LINK = "hardlink@openssh.com";
    private static final String REPLACE = "posix-rename@openssh.com";
    private static final String SPACE = "statvfs@openssh.com";
    private static final String LIMITS = "limits@openssh.com";

    private static final int PRIVATE_FILE = 0600;
    private static final int PRIVATE_DIRECTORY = 0700;

    /** The block size that every server supports. */
    private static final int BLOCK_BYTES = 32 << 10;

    private static final int BLOCK_BYTES_MAX = 255 << 10;
    /** The maximum number of files to open at once. */
    private static final int HANDLES_MAX = 64;

    private final SftpSession session;
    private int blockBytes;

    SftpClient(SftpSession session) {
        this.session = session;
    }

    void close() {
        session.close();
    }

    boolean isLost() {
        return session.isLost();
    }

    private static SftpReply requireSuccess(SftpReply reply) throws IOException {
        if (reply.type() == STATUS) {
            int code = reply.body().getInt();
            if (code != 0) {
                throw new SftpException(code, reply.body().hasRemaining() ? reply.text() : "status " + code);
            }
        }
        return reply;
    }

    /** Waits for a request to complete and throws if it failed. */
    static void awaitSuccess(PendingSftpRequest request) throws IOException {
        requireSuccess(request.await());
    }

    private SftpReply request(int type, SftpRequestFields fields) throws IOException {
        return requireSuccess(session.send(type, fields).await());
    }

    private SftpRequestFields extended(String name) {
        return new SftpRequestFields().putString(name);
    }

    private boolean supports(String extension) throws IOException {
        return session.extensions().containsKey(extension);
    }

    /** Returns whether the server supports fsync. */
    boolean supportsFsync() throws IOException {
        return supports(FSYNC);
    }

    /** Returns the number of bytes to read or write per request. */
    synchronized int blockBytes() throws IOException {
        if (blockBytes == 0) {
            blockBytes = BLOCK_BYTES;
            if (supports(LIMITS)) {
                ByteBuffer limits = request(EXTENDED, extended(LIMITS)).body();
                limits.getLong(); // maximum packet length
                long smaller = Math.min(limits.getLong(), limits.getLong());
                blockBytes = (int) Math.max(BLOCK_BYTES, Math.min(smaller, BLOCK_BYTES_MAX));
            }
        }
        return blockBytes;
    }

    Optional<SftpDiskSpace> space(String path) throws IOException {
        if (!supports(SPACE)) {
            return Optional.empty();
        }
        ByteBuffer body = request(EXTENDED, extended(SPACE).putString(path)).body();
        body.getLong(); // preferred block size
        long unit = body.getLong();
        body.getLong();
        body.getLong();
        long available = body.getLong();
        body.getLong();
        body.getLong();
        body.getLong();
        body.getLong();
        return Optional.of(new SftpDiskSpace(unit * available, (body.getLong() & 1) != 0));
    }

    /** Returns a file's attributes without following symbolic links, or empty if the file does not exist. */
    Optional<SftpAttributes> attributes(String path) throws IOException {
        try {
            return SftpAttributes.parse(
                    request(LSTAT, new SftpRequestFields().putString(path)).body());
        } catch (SftpException e) {
            if (e.isMissing()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private SftpRequestFields opening(String path, int flags) {
        SftpRequestFields fields = new SftpRequestFields().putString(path).putInt(flags);
        return (flags & CREATE) == 0 ? fields.putInt(0) : fields.putInt(0x4).putInt(PRIVATE_FILE);
    }

    private SftpHandle open(String path, int flags) throws IOException {
        return new SftpHandle(request(OPEN, opening(path, flags)).bytes());
    }

    SftpHandle openForReading(String path) throws IOException {
        return open(path, FOR_READING);
    }

    /**
     * Opens or creates a file for writing.
     *
     * @param truncate whether to discard the existing contents
     */
    SftpHandle openForWriting(String path, boolean truncate) throws IOException {
        return open(path, FOR_WRITING | CREATE | (truncate ? TRUNCATE : 0));
    }

    PendingSftpRequest write(SftpHandle handle, long offset, byte[] block, int length) {
        SftpRequestFields head =
                new SftpRequestFields().bytes(handle.bytes()).putLong(offset).putInt(length);
        return session.send(WRITE, head, block, length);
    }

    PendingSftpRequest read(SftpHandle handle, long offset, int length) {
        return session.send(
                READ,
                new SftpRequestFields().bytes(handle.bytes()).putLong(offset).putInt(length));
    }

    /** Waits for a {@link #read} request and returns its data, which is empty at the end of the file. */
    static ByteBuffer content(PendingSftpRequest read) throws IOException {
        SftpReply reply = read.await();
        if (reply.type() == DATA) {
            int length = reply.body().getInt();
            return reply.body().slice(reply.body().position(), length);
        }
        int code = reply.body().getInt();
        if (code != 1) {
            throw new SftpException(code, reply.text());
        }
        return ByteBuffer.allocate(0);
    }

    /**
     * Requests an fsync, so that the written data survives a server crash. If the server does not support fsync, only
     * checks that it still responds.
     */
    PendingSftpRequest fsync(SftpHandle handle) throws IOException {
        return supportsFsync()
                ? session.sendFsync(EXTENDED, extended(FSYNC).bytes(handle.bytes()))
                : session.send(FSTAT, new SftpRequestFields().bytes(handle.bytes()));
    }

    PendingSftpRequest close(SftpHandle handle) {
        return session.send(CLOSE, new SftpRequestFields().bytes(handle.bytes()));
    }

    private void writeAndClose(SftpHandle handle, byte[] content) throws IOException {
        PendingSftpRequest written = write(handle, 0, content, content.length);
        PendingSftpRequest synced = fsync(handle);
        PendingSftpRequest closed = close(handle);
        awaitSuccess(written);
        awaitSuccess(synced);
        awaitSuccess(closed);
    }

    /** Creates a small file, which must not already exist. */
    void create(String path, byte[] content) throws IOException {
        writeAndClose(open(path, FOR_WRITING | CREATE | EXCLUSIVE), content);
    }

    /**
     * Overwrites an existing file.
     *
     * @return false if the file does not exist
     */
    boolean overwrite(String path, byte[] content) throws IOException {
        try {
            writeAndClose(open(path, FOR_WRITING), content);
            return true;
        } catch (SftpException e) {
            if (e.isMissing()) {
                return false;
            }
            throw e;
        }
    }

    /** Reads small files, skipping those that do not exist. Requests are pipelined to hide network latency. */
    Map<String, byte[]> read(List<String> paths, int bytesMax) throws IOException {
        Map<String, byte[]> contents = new HashMap<>();
        for (int from = 0; from < paths.size(); from += HANDLES_MAX) {
            readBatch(paths.subList(from, Math.min(from + HANDLES_MAX, paths.size())), bytesMax, contents);
        }
        return contents;
    }

    private record OpenFile(String path, SftpHandle handle, PendingSftpRequest attributes, PendingSftpRequest start) {}

    private void readBatch(List<String> paths, int bytesMax, Map<String, byte[]> contents) throws IOException {
        List<PendingSftpRequest> opening = paths.stream()
                .map(path -> session.send(OPEN, opening(path, FOR_READING)))
                .toList();
        List<OpenFile> opened = new ArrayList<>();
        SftpException failure = null;
        for (int i = 0; i < paths.size(); i++) {
            try {
                SftpHandle handle =
                        new SftpHandle(requireSuccess(opening.get(i).await()).bytes());
                PendingSftpRequest attributes = session.send(FSTAT, new SftpRequestFields().bytes(handle.bytes()));
                opened.add(new OpenFile(paths.get(i), handle, attributes, read(handle, 0, BLOCK_BYTES)));
            } catch (SftpException e) {
                failure = e.isMissing() ? failure : e;
            }
        }
        try {
            for (OpenFile each : opened) {
                contents.put(each.path(), readFully(each, bytesMax));
            }
        } finally {
            opened.forEach(each -> close(each.handle()));
        }
        if (failure != null) {
            throw failure;
        }
    }

    private byte[] readFully(OpenFile file, int bytesMax) throws IOException {
        long size = SftpAttributes.parse(
                        requireSuccess(file.attributes().await()).body())
                .map(SftpAttributes::sizeBytes)
                .orElse(0L);
        if (size > bytesMax) {
            throw new IOException(file.path() + " is unexpectedly large: " + size + " bytes");
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        ByteBuffer block = content(file.start());
        while (block.hasRemaining()) {
            bytes.write(block.array(), block.arrayOffset() + block.position(), block.remaining());
            block = bytes.size() < size ? content(read(file.handle(), bytes.size(), BLOCK_BYTES)) : block.limit(0);
        }
        return bytes.toByteArray();
    }

    /** Returns a directory's entries by name. */
    Map<String, SftpAttributes> list(String path) throws IOException {
        SftpHandle handle = new SftpHandle(
                request(OPENDIR, new SftpRequestFields().putString(path)).bytes());
        Map<String, SftpAttributes> entries = new HashMap<>();
        List<String> withoutAttributes = new ArrayList<>();
        try {
            while (true) {
                SftpReply reply = session.send(READDIR, new SftpRequestFields().bytes(handle.bytes()))
                        .await();
                if (reply.type() == STATUS) {
                    if (reply.body().getInt(reply.body().position()) != 1) {
                        requireSuccess(reply);
                    }
                    break;
                }
                for (int left = reply.body().getInt(); left > 0; left--) {
                    String name = reply.text();
                    reply.bytes(); // the long name, in ls -l format
                    SftpAttributes.parse(reply.body())
                            .ifPresentOrElse(
                                    attributes -> entries.put(name, attributes), () -> withoutAttributes.add(name));
                }
            }
        } finally {
            close(handle);
        }
        for (String name : withoutAttributes) {
            attributes(path + "/" + name).ifPresent(attributes -> entries.put(name, attributes));
        }
        entries.keySet().removeAll(List.of(".", ".."));
        return entries;
    }

    /**
     * Removes a file.
     *
     * @return false if the file did not exist
     */
    boolean remove(String path) throws IOException {
        try {
            request(REMOVE, new SftpRequestFields().putString(path));
            return true;
        } catch (SftpException e) {
            if (e.isMissing()) {
                return false;
            }
            throw e;
        }
    }

    void makeDirectory(String path) throws IOException {
        request(MKDIR, new SftpRequestFields().putString(path).putInt(0x4).putInt(PRIVATE_DIRECTORY));
    }

    /** Returns whether the server supports hard links, which can name a file without replacing an existing one. */
    boolean supportsHardLinks() throws IOException {
        return supports(LINK);
    }

    void link(String path, String link) throws IOException {
        request(EXTENDED, extended(LINK).putString(path).putString(link));
    }

    /** Renames a file. Fails if the target exists, provided that the server follows the protocol. */
    void rename(String from, String to) throws IOException {
        request(RENAME, new SftpRequestFields().putString(from).putString(to));
    }

    /** Renames a file over any existing target, atomically if the server supports it. */
    void replace(String from, String to) throws IOException {
        if (supports(REPLACE)) {
            request(EXTENDED, extended(REPLACE).putString(from).putString(to));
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
        SftpHandle handle;
        try {
            handle = openForReading(path);
        } catch (SftpException cannotOpenDirectory) {
            return;
        }
        PendingSftpRequest synced = fsync(handle);
        close(handle);
        try {
            awaitSuccess(synced);
        } catch (SftpException e) {
            if (!e.isUnsupported()) {
                throw e;
            }
        }
    }
}
