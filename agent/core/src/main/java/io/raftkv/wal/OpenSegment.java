package io.raftkv.wal;

import io.raftkv.disk.DiskFile;
import java.nio.file.Path;

record OpenSegment(Path file, SegmentHeader header, DiskFile opened, FileWindow window) {}
