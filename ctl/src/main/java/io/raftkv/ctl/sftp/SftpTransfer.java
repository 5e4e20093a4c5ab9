package io.raftkv.ctl.sftp;

import io.raftkv.backup.BackupProgress;
import io.raftkv.check.Sha256;
import io.raftkv.ctl.sftp.SftpFiles.Handle;
import io.raftkv.ctl.sftp.SftpSession.Pending;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;

/**
 * Moves one large file in pieces, many of them under way at once. It remembers how far it came, so that another connection
 * can go on there, and computes the digest of all that it moved.
 */
abstract class SftpTransfer {
    /** As much as ssh itself lets be under way. More would only make the heartbeat of a lock wait behind it. */
    private static final int UNDER_WAY_BYTES_MAX = 2 << 20;

    private final MessageDigest digest = Sha256.start();
    final long sizeBytes;
    final BackupProgress progress;
    private long digestedBytes;
    /** All before it has arrived. */
    private long doneBytes;

    private SftpTransfer(long sizeBytes, BackupProgress progress) {
        this.sizeBytes = sizeBytes;
        this.progress = progress;
    }

    /** Moves what is left. */
    abstract void run(SftpFiles files) throws IOException;

    long doneBytes() {
        return doneBytes;
    }

    /** Of the whole file, once it was moved. */
    String sha256Hex() {
        return HexFormat.of().formatHex(digest.digest());
    }

    final void arrived(long bytes) {
        doneBytes += bytes;
        progress.progress(doneBytes, sizeBytes);
    }

    /** After a broken connection some pieces come again; each counts once. */
    final void digest(long offset, byte[] block, int start, int length) {
        int known = (int) Math.min(length, Math.max(0, digestedBytes - offset));
        digest.update(block, start + known, length - known);
        digestedBytes = Math.max(digestedBytes, offset + length);
    }

    static final class Upload extends SftpTransfer {
        /**
         * As much may wait in the memory of the server until it is told to write it to its disk: all at once at the end
         * could take so long that the lock expires.
         */
        private static final long UNFORCED_BYTES_MAX = 256L << 20;

        private final FileChannel from;
        private final String to;
        private boolean begun;

        private record Piece(Pending reply, int length) {}

        Upload(FileChannel from, String to, BackupProgress progress) throws IOException {
            super(from.size(), progress);
            this.from = from;
            this.to = to;
        }

        @Override
        void run(SftpFiles files) throws IOException {
            Handle handle = files.openForWriting(to, !begun);
            begun = true;
            byte[] block = new byte[files.blockBytes()];
            Deque<Piece> underWay = new ArrayDeque<>();
            long offset = doneBytes();
            long forced = offset;
            while (offset < sizeBytes) {
                int length = read(block, offset);
                digest(offset, block, 0, length);
                underWay.add(new Piece(files.write(handle, offset, block, length), length));
                offset += length;
                if (offset - forced >= UNFORCED_BYTES_MAX) {
                    underWay.add(new Piece(files.force(handle), 0));
                    forced = offset;
                }
                while (underWay.size() > UNDER_WAY_BYTES_MAX / block.length) {
                    confirm(underWay.remove());
                }
            }
            underWay.add(new Piece(files.force(handle), 0));
            underWay.add(new Piece(files.close(handle), 0));
            while (!underWay.isEmpty()) {
                confirm(underWay.remove());
            }
        }

        private int read(byte[] block, long offset) throws IOException {
            ByteBuffer buffer = ByteBuffer.wrap(block, 0, (int) Math.min(block.length, sizeBytes - offset));
            while (buffer.hasRemaining()) {
                if (from.read(buffer, offset + buffer.position()) < 0) {
                    throw new IOException("a file was truncated during the upload");
                }
            }
            return buffer.limit();
        }

        private void confirm(Piece piece) throws IOException {
            SftpFiles.confirm(piece.reply());
            arrived(piece.length());
        }
    }

    static final class Download extends SftpTransfer {
        private final String from;
        private final Sink to;

        /** Takes the file from its beginning to its end. */
        interface Sink {
            Sink NOWHERE = (offset, piece) -> {};

            void take(long offset, ByteBuffer piece) throws IOException;

            static Sink of(FileChannel file) {
                return (offset, piece) -> {
                    long next = offset;
                    while (piece.hasRemaining()) {
                        next += file.write(piece, next);
                    }
                };
            }
        }

        private record Piece(Pending reply, long offset, int length) {}

        Download(String from, long sizeBytes, Sink to, BackupProgress progress) {
            super(sizeBytes, progress);
            this.from = from;
            this.to = to;
        }

        @Override
        void run(SftpFiles files) throws IOException {
            Handle handle = files.openForReading(from);
            try {
                int block = files.blockBytes();
                Deque<Piece> underWay = new ArrayDeque<>();
                long asked = doneBytes();
                while (doneBytes() < sizeBytes) {
                    while (asked < sizeBytes && underWay.size() < UNDER_WAY_BYTES_MAX / block) {
                        int length = (int) Math.min(block, sizeBytes - asked);
                        underWay.add(new Piece(files.read(handle, asked, length), asked, length));
                        asked += length;
                    }
                    take(files, handle, underWay.remove());
                }
            } finally {
                files.close(handle);
            }
        }

        /** A server may bring less than it was asked for. */
        private void take(SftpFiles files, Handle handle, Piece piece) throws IOException {
            ByteBuffer content = SftpFiles.content(piece.reply());
            long offset = piece.offset();
            long end = offset + piece.length();
            while (offset < end) {
                int length = content.remaining();
                if (length == 0) {
                    throw new NoSuchFileException(
                            from, null, "the file is truncated after " + offset + " of " + sizeBytes + " bytes");
                }
                digest(offset, content.array(), content.arrayOffset() + content.position(), length);
                to.take(offset, content);
                offset += length;
                arrived(length);
                if (offset < end) {
                    content = SftpFiles.content(files.read(handle, offset, (int) (end - offset)));
                }
            }
        }
    }
}
