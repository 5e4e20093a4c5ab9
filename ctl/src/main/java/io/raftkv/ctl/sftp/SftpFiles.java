package io.raftkv.ctl.sftp;

import io.raftkv.ctl.sftp.SftpSession.Fields;
import io.raftkv.ctl.sftp.SftpSession.Pending;
import io.raftkv.ctl.sftp.SftpSession.Reply;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Files of a server, by paths as it understands them; one without a slash in front begins where a login begins. */
final class SftpFiles {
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

    private static final String FORCE = "fsync@openssh.com";
    private static final String LINK = "hardlink@openssh.com";
    private static final String REPLACE = "posix-rename@openssh.com";
    private static final String SPACE = "statvfs@openssh.com";
    private static final String LIMITS = "limits@openssh.com";

    private static final int PRIVATE_FILE = 0600;
    private static final int PRIVATE_DIRECTORY = 0700;

    /** What every server takes in one piece. */
    private static final int BLOCK_BYTES = 32 << 10;

    private static final int BLOCK_BYTES_MAX = 255 << 10;
    /** Files that are open at once. */
    private static final int HANDLES_MAX = 64;

    private final SftpSession session;
    private int blockBytes;

    SftpFiles(SftpSession session) {
        this.session = session;
    }

    /** The server refused a request. */
    static final class SftpException extends IOException {
        private static final long serialVersionUID = 1L;

        private final int code;

        private SftpException(int code, String message) {
            super(message);
            this.code = code;
        }

        /** The status codes of version 3; servers that send later ones are known, too. */
        private static final int NO_SUCH_FILE = 2;

        private static final int PERMISSION_DENIED = 3;
        /** OpenSSH: this is no request for such a file. */
        private static final int BAD_MESSAGE = 5;

        private static final int UNSUPPORTED = 8;
        private static final int NO_SUCH_PATH = 10;

        boolean isMissing() {
            return code == NO_SUCH_FILE || code == NO_SUCH_PATH;
        }

        boolean isDenied() {
            return code == PERMISSION_DENIED;
        }

        boolean isUnsupported() {
            return code == UNSUPPORTED || code == BAD_MESSAGE;
        }
    }

    /**
     * @param modifiedSeconds by the clock of the server
     * @param mode of POSIX, with the type of the file
     */
    record Attributes(long sizeBytes, int mode, long modifiedSeconds) {
        private static final int TYPE = 0170000;
        private static final int DIRECTORY = 0040000;
        private static final int REGULAR = 0100000;

        boolean isDirectory() {
            return (mode & TYPE) == DIRECTORY;
        }

        boolean isRegular() {
            return (mode & TYPE) == REGULAR;
        }

        /** Empty where something is missing. */
        private static Optional<Attributes> in(ByteBuffer body) {
            int flags = body.getInt();
            long size = (flags & 0x1) != 0 ? body.getLong() : -1;
            if ((flags & 0x2) != 0) {
                body.getLong(); // owner and group
            }
            int mode = (flags & 0x4) != 0 ? body.getInt() : 0;
            long modified = -1;
            if ((flags & 0x8) != 0) {
                body.getInt(); // last access
                modified = Integer.toUnsignedLong(body.getInt());
            }
            if ((flags & 0x8000_0000) != 0) {
                for (int left = body.getInt(); left > 0; left--) {
                    skip(body);
                    skip(body);
                }
            }
            return size < 0 || mode == 0 || modified < 0
                    ? Optional.empty()
                    : Optional.of(new Attributes(size, mode, modified));
        }

        private static void skip(ByteBuffer body) {
            body.position(body.getInt() + body.position());
        }
    }

    /** How much room there is, and whether anything can be written at all. */
    record Space(long freeBytes, boolean readOnly) {}

    /** An open file. */
    record Handle(byte[] bytes) {}

    boolean isLost() {
        return session.isLost();
    }

    private static Reply good(Reply reply) throws IOException {
        if (reply.type() == STATUS) {
            int code = reply.body().getInt();
            if (code != 0) {
                throw new SftpException(code, reply.body().hasRemaining() ? reply.text() : "status " + code);
            }
        }
        return reply;
    }

    /** Waits for the end of a request, and throws if it failed. */
    static void confirm(Pending request) throws IOException {
        good(request.await());
    }

    private Reply ask(int type, Fields fields) throws IOException {
        return good(session.send(type, fields).await());
    }

    private Fields extended(String name) {
        return new Fields().text(name);
    }

    private boolean offers(String extension) throws IOException {
        return session.extensions().containsKey(extension);
    }

    /** Whether the server tells when what it took is on its disk. */
    boolean canForce() throws IOException {
        return offers(FORCE);
    }

    /** How much to read or write with one request. */
    synchronized int blockBytes() throws IOException {
        if (blockBytes == 0) {
            blockBytes = BLOCK_BYTES;
            if (offers(LIMITS)) {
                ByteBuffer limits = ask(EXTENDED, extended(LIMITS)).body();
                limits.getLong(); // whole packets
                long smaller = Math.min(limits.getLong(), limits.getLong());
                blockBytes = (int) Math.max(BLOCK_BYTES, Math.min(smaller, BLOCK_BYTES_MAX));
            }
        }
        return blockBytes;
    }

    Optional<Space> space(String path) throws IOException {
        if (!offers(SPACE)) {
            return Optional.empty();
        }
        ByteBuffer body = ask(EXTENDED, extended(SPACE).text(path)).body();
        body.getLong(); // the preferred block
        long unit = body.getLong();
        body.getLong();
        body.getLong();
        long available = body.getLong();
        body.getLong();
        body.getLong();
        body.getLong();
        body.getLong();
        return Optional.of(new Space(unit * available, (body.getLong() & 1) != 0));
    }

    /** Of the file itself, not of what a link leads to; empty when there is none. */
    Optional<Attributes> attributes(String path) throws IOException {
        try {
            return Attributes.in(ask(LSTAT, new Fields().text(path)).body());
        } catch (SftpException e) {
            if (e.isMissing()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private Fields opening(String path, int flags) {
        Fields fields = new Fields().text(path).number(flags);
        return (flags & CREATE) == 0 ? fields.number(0) : fields.number(0x4).number(PRIVATE_FILE);
    }

    private Handle open(String path, int flags) throws IOException {
        return new Handle(ask(OPEN, opening(path, flags)).bytes());
    }

    Handle openForReading(String path) throws IOException {
        return open(path, FOR_READING);
    }

    /** @param anew whether what is in it goes */
    Handle openForWriting(String path, boolean anew) throws IOException {
        return open(path, FOR_WRITING | CREATE | (anew ? TRUNCATE : 0));
    }

    Pending write(Handle handle, long offset, byte[] block, int length) {
        Fields head = new Fields().bytes(handle.bytes()).large(offset).number(length);
        return session.send(WRITE, head, block, length);
    }

    Pending read(Handle handle, long offset, int length) {
        return session.send(
                READ, new Fields().bytes(handle.bytes()).large(offset).number(length));
    }

    /** What a request of {@link #read} brought; empty at the end of the file. */
    static ByteBuffer content(Pending read) throws IOException {
        Reply reply = read.await();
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
     * After this, a crash of the server takes nothing away of what it has taken. If it cannot promise that, it is only
     * asked for a sign of life.
     */
    Pending force(Handle handle) throws IOException {
        return canForce()
                ? session.sendForcing(EXTENDED, extended(FORCE).bytes(handle.bytes()))
                : session.send(FSTAT, new Fields().bytes(handle.bytes()));
    }

    Pending close(Handle handle) {
        return session.send(CLOSE, new Fields().bytes(handle.bytes()));
    }

    private void fill(Handle handle, byte[] content) throws IOException {
        Pending written = write(handle, 0, content, content.length);
        Pending forced = force(handle);
        Pending closed = close(handle);
        confirm(written);
        confirm(forced);
        confirm(closed);
    }

    /** A small file, which must not exist. */
    void create(String path, byte[] content) throws IOException {
        fill(open(path, FOR_WRITING | CREATE | EXCLUSIVE), content);
    }

    /** @return false when there is no such file */
    boolean overwrite(String path, byte[] content) throws IOException {
        try {
            fill(open(path, FOR_WRITING), content);
            return true;
        } catch (SftpException e) {
            if (e.isMissing()) {
                return false;
            }
            throw e;
        }
    }

    /** Small files, as far as they exist. They are asked for together, so that a distant server is not slow. */
    Map<String, byte[]> read(List<String> paths, int bytesMax) throws IOException {
        Map<String, byte[]> contents = new HashMap<>();
        for (int from = 0; from < paths.size(); from += HANDLES_MAX) {
            readAtOnce(paths.subList(from, Math.min(from + HANDLES_MAX, paths.size())), bytesMax, contents);
        }
        return contents;
    }

    private record Opened(String path, Handle handle, Pending attributes, Pending start) {}

    private void readAtOnce(List<String> paths, int bytesMax, Map<String, byte[]> contents) throws IOException {
        List<Pending> opening = paths.stream()
                .map(path -> session.send(OPEN, opening(path, FOR_READING)))
                .toList();
        List<Opened> opened = new ArrayList<>();
        SftpException refused = null;
        for (int i = 0; i < paths.size(); i++) {
            try {
                Handle handle = new Handle(good(opening.get(i).await()).bytes());
                Pending attributes = session.send(FSTAT, new Fields().bytes(handle.bytes()));
                opened.add(new Opened(paths.get(i), handle, attributes, read(handle, 0, BLOCK_BYTES)));
            } catch (SftpException e) {
                refused = e.isMissing() ? refused : e;
            }
        }
        try {
            for (Opened each : opened) {
                contents.put(each.path(), whole(each, bytesMax));
            }
        } finally {
            opened.forEach(each -> close(each.handle()));
        }
        if (refused != null) {
            throw refused;
        }
    }

    private byte[] whole(Opened file, int bytesMax) throws IOException {
        long size = Attributes.in(good(file.attributes().await()).body())
                .map(Attributes::sizeBytes)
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

    /** What is in a directory, by name. */
    Map<String, Attributes> list(String path) throws IOException {
        Handle handle = new Handle(ask(OPENDIR, new Fields().text(path)).bytes());
        Map<String, Attributes> found = new HashMap<>();
        List<String> bare = new ArrayList<>();
        try {
            while (true) {
                Reply reply = session.send(READDIR, new Fields().bytes(handle.bytes()))
                        .await();
                if (reply.type() == STATUS) {
                    if (reply.body().getInt(reply.body().position()) != 1) {
                        good(reply);
                    }
                    break;
                }
                for (int left = reply.body().getInt(); left > 0; left--) {
                    String name = reply.text();
                    reply.bytes(); // the same as ls -l prints it
                    Attributes.in(reply.body()).ifPresentOrElse(its -> found.put(name, its), () -> bare.add(name));
                }
            }
        } finally {
            close(handle);
        }
        for (String name : bare) {
            attributes(path + "/" + name).ifPresent(its -> found.put(name, its));
        }
        found.keySet().removeAll(List.of(".", ".."));
        return found;
    }

    /** @return false when there was none */
    boolean remove(String path) throws IOException {
        try {
            ask(REMOVE, new Fields().text(path));
            return true;
        } catch (SftpException e) {
            if (e.isMissing()) {
                return false;
            }
            throw e;
        }
    }

    void makeDirectory(String path) throws IOException {
        ask(MKDIR, new Fields().text(path).number(0x4).number(PRIVATE_DIRECTORY));
    }

    /** Whether a file can get a second name, which is how it gets one without taking it from another. */
    boolean canLink() throws IOException {
        return offers(LINK);
    }

    void link(String path, String second) throws IOException {
        ask(EXTENDED, extended(LINK).text(path).text(second));
    }

    /** Fails if the new name is taken, as far as the server keeps to the protocol. */
    void rename(String from, String to) throws IOException {
        ask(RENAME, new Fields().text(from).text(to));
    }

    /** In place of what has the new name; without a moment in between, if the server can do that. */
    void replace(String from, String to) throws IOException {
        if (offers(REPLACE)) {
            ask(EXTENDED, extended(REPLACE).text(from).text(to));
            return;
        }
        try {
            rename(from, to);
        } catch (SftpException taken) {
            remove(to);
            rename(from, to);
        }
    }

    /** Makes new, changed and removed names last, as far as the server can do that with directories. */
    void forceDirectory(String path) throws IOException {
        if (!canForce()) {
            return;
        }
        Handle handle;
        try {
            handle = openForReading(path);
        } catch (SftpException notAFileThere) {
            return;
        }
        Pending forced = force(handle);
        close(handle);
        try {
            confirm(forced);
        } catch (SftpException e) {
            if (!e.isUnsupported()) {
                throw e;
            }
        }
    }
}
