package io.raftkv.ctl.service.repository.sftp;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Receives a downloaded file's blocks in order. */
interface DownloadSink {
    DownloadSink DISCARD = (offset, piece) -> {};

    void accept(long offset, ByteBuffer piece) throws IOException;

    static DownloadSink of(FileChannel file) {
        return (offset, piece) -> {
            long next = offset;
            while (piece.hasRemaining()) {
                next += file.write(piece, next);
            }
        };
    }
}
