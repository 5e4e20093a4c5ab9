package io.raftkv.wal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** The same without copying payloads, and with the segments: for recovery. */
interface WalRecordVisitor {
    void segment(Path file, SegmentHeader header) throws IOException;

    void record(RecordHeader header, Path file, long offset, ByteBuffer record) throws IOException;
}
