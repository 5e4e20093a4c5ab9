package io.raftkv.ctl.service.repository.sftp;

import io.raftkv.backup.BackupProgressListener;
import io.raftkv.util.Sha256;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * Transfers one large file in pipelined blocks. Tracks its progress so that it can resume on a new connection, and
 * computes the digest of the transferred data.
 */
abstract class SftpTransfer {
    /** Matches ssh's own window size. More data in flight would only delay the lock heartbeat. */
    static final int IN_FLIGHT_BYTES_MAX = 2 << 20;

    private final MessageDigest digest = Sha256.newDigest();
    final long sizeBytes;
    final BackupProgressListener progress;
    private long digestedBytes;
    /** The offset up to which all data has been transferred. */
    private long doneBytes;

    SftpTransfer(long sizeBytes, BackupProgressListener progress) {
        this.sizeBytes = sizeBytes;
        this.progress = progress;
    }

    /** Transfers the rest of the file. */
    abstract void run(SftpClient files) throws IOException;

    long doneBytes() {
        return doneBytes;
    }

    /** Returns the whole file's digest. Call this after the transfer has completed. */
    String sha256Hex() {
        return HexFormat.of().formatHex(digest.digest());
    }

    final void advanceTo(long offset) {
        doneBytes = Math.max(doneBytes, offset);
        progress.progress(doneBytes, sizeBytes);
    }

    /** Adds a block to the digest, skipping bytes that are repeated after a reconnect. */
    final void digest(long offset, byte[] block, int length) {
        int alreadyDigested = (int) Math.min(length, Math.max(0, digestedBytes - offset));
        digest.update(block, alreadyDigested, length - alreadyDigested);
        digestedBytes = Math.max(digestedBytes, offset + length);
    }
}
