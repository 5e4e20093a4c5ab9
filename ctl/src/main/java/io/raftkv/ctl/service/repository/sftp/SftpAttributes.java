package io.raftkv.ctl.service.repository.sftp;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A remote file's attributes.
 *
 * @param mode the POSIX mode, including the file type
 * @param modifiedSeconds the modification time by the server's clock
 */
record SftpAttributes(long sizeBytes, int mode, long modifiedSeconds) {
    private static final int TYPE = 0170000;
    private static final int DIRECTORY = 0040000;
    private static final int REGULAR = 0100000;

    boolean isDirectory() {
        return (mode & TYPE) == DIRECTORY;
    }

    boolean isRegular() {
        return (mode & TYPE) == REGULAR;
    }

    /** Parses the attributes, returning empty if the server omitted a required one. */
    static Optional<SftpAttributes> parse(ByteBuffer body) {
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
                : Optional.of(new SftpAttributes(size, mode, modified));
    }

    private static void skip(ByteBuffer body) {
        body.position(body.getInt() + body.position());
    }
}
