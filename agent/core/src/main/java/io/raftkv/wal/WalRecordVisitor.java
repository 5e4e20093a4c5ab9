package io.raftkv.wal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** Receives each segment and raw record in order, without copying payloads. Used by recovery. */
interface WalRecordVisitor {
    void segment(Path file, SegmentHeader header) throws IOException;

    void record(RecordHeader header, Path file, long offset, ByteBuffer record) throws IOException;
}
