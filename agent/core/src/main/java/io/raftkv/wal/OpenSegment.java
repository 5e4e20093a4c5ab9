package io.raftkv.wal;

import io.raftkv.disk.DiskFile;
import java.nio.file.Path;

/** A WAL segment file that is open for scanning, with its decoded header. */
record OpenSegment(Path file, SegmentHeader header, DiskFile opened, WindowedFileReader window) {}
