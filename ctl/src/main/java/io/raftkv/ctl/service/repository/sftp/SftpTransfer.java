package io.raftkv.ctl.service.repository.sftp;

import io.raftkv.backup.BackupProgress;
import io.raftkv.util.Sha256;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * Moves one large file in pieces, many of them under way at once. It remembers how far it came, so that another connection
 * can go on there, and computes the digest of all that it moved.
 */
abstract class SftpTransfer {
    /** As much as ssh itself lets be under way. More would only make the heartbeat of a lock wait behind it. */
    static final int IN_FLIGHT_BYTES_MAX = 2 << 20;

    private final MessageDigest digest = Sha256.newDigest();
    final long sizeBytes;
    final BackupProgress progress;
    private long digestedBytes;
    /** All before it has arrived. */
    private long doneBytes;

    SftpTransfer(long sizeBytes, BackupProgress progress) {
        this.sizeBytes = sizeBytes;
        this.progress = progress;
    }

    /** Moves what is left. */
    abstract void run(SftpClient files) throws IOException;

    long doneBytes() {
        return doneBytes;
    }

    /** Of the whole file, once it was moved. */
    String sha256Hex() {
        return HexFormat.of().formatHex(digest.digest());
    }

    final void advance(long bytes) {
        doneBytes += bytes;
        progress.progress(doneBytes, sizeBytes);
    }

    /** After a broken connection some pieces come again; each counts once. */
    final void digest(long offset, byte[] block, int start, int length) {
        int alreadyDigested = (int) Math.min(length, Math.max(0, digestedBytes - offset));
        digest.update(block, start + alreadyDigested, length - alreadyDigested);
        digestedBytes = Math.max(digestedBytes, offset + length);
    }
}
