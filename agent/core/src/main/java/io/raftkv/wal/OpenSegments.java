package io.raftkv.wal;

import io.raftkv.disk.Disk;
import io.raftkv.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Opens all WAL segments in a directory for reading, and validates their names and headers. */
final class OpenSegments implements Closeable {
    /** A running node may delete old segments at any time, and each deletion can invalidate one listing. */
    private static final int LISTINGS_MAX = 20;

    private final List<OpenSegment> live = new ArrayList<>();
    private final List<Path> obsolete = new ArrayList<>();
    private WalVerdict malformed;

    private OpenSegments() {}

    static OpenSegments open(Disk disk, Path directory, SegmentRange range) throws IOException {
        for (int listing = 1; ; listing++) {
            OpenSegments opened = new OpenSegments();
            try {
                opened.openAll(disk, directory, range);
                return opened;
            } catch (NoSuchFileException e) {
                opened.close();
                if (listing == LISTINGS_MAX) {
                    throw e;
                }
            } catch (IOException e) {
                opened.close();
                throw e;
            }
        }
    }

    /** Opens the segments from newest to oldest, skipping any that a log reset made obsolete. */
    private void openAll(Disk disk, Path directory, SegmentRange range) throws IOException {
        List<Path> files = disk.list(directory).stream()
                .filter(file -> file.getFileName().toString().endsWith(SegmentName.SUFFIX))
                .filter(range::contains)
                .toList();
        boolean resetFound = false;
        for (int at = files.size() - 1; at >= 0; at--) {
            Path file = files.get(at);
            if (resetFound) {
                obsolete.add(file);
                continue;
            }
            Optional<SegmentName> name = SegmentName.parse(file);
            if (name.isEmpty()) {
                malformed = new WalVerdict.NotContiguous(file, 0, "this is not the name of a log segment");
                return;
            }
            OpenSegment segment = openOne(disk, file, name.get());
            if (segment == null) {
                return;
            }
            live.add(0, segment);
            resetFound = segment.header().startsOver();
        }
    }

    private OpenSegment openOne(Disk disk, Path file, SegmentName name) throws IOException {
        DiskFile opened = disk.openForReading(file);
        try {
            WindowedFileReader window = new WindowedFileReader(opened);
            SegmentHeader header = SegmentHeader.decode(
                    window.read(0, SegmentHeader.SIZE_BYTES).slice());
            window.release();
            if (SegmentName.of(header).equals(name)) {
                return new OpenSegment(file, header, opened, window);
            }
            malformed = new WalVerdict.NotContiguous(
                    file,
                    SegmentHeader.SEQUENCE_OFFSET,
                    "the file was renamed; its name was " + SegmentName.of(header));
        } catch (MalformedHeaderException e) {
            malformed = new WalVerdict.Damaged(file, e.offset(), e.getMessage());
        } catch (IOException e) {
            opened.close();
            throw e;
        }
        opened.close();
        return null;
    }

    List<OpenSegment> live() {
        return live;
    }

    List<Path> obsolete() {
        return obsolete;
    }

    Optional<SegmentHeader> successorOf(OpenSegment segment) {
        int next = live.indexOf(segment) + 1;
        return next < live.size() ? Optional.of(live.get(next).header()) : Optional.empty();
    }

    /** Returns the first defect in the sequence of files, without reading any records. */
    Optional<WalVerdict> checkSequence(Optional<UUID> expectedClusterId) {
        if (malformed != null) {
            return Optional.of(malformed);
        }
        for (int at = 0; at < live.size(); at++) {
            OpenSegment segment = live.get(at);
            UUID expected = expectedClusterId.orElse(live.get(0).header().clusterId());
            if (!segment.header().clusterId().equals(expected)) {
                return Optional.of(new WalVerdict.ForeignCluster(
                        segment.file(), expected, segment.header().clusterId()));
            }
            if (at > 0) {
                Optional<WalVerdict> checkSequence =
                        checkContinuity(live.get(at - 1).header(), segment);
                if (checkSequence.isPresent()) {
                    return checkSequence;
                }
            }
        }
        return Optional.empty();
    }

    static Optional<WalVerdict> checkContinuity(SegmentHeader before, OpenSegment segment) {
        SegmentHeader header = segment.header();
        if (header.sequence() != before.sequence() + 1) {
            return Optional.of(new WalVerdict.NotContiguous(
                    segment.file(),
                    SegmentHeader.SEQUENCE_OFFSET,
                    "segment " + (before.sequence() + 1) + ", the one before it, is missing"));
        }
        if (header.epoch() < before.epoch()) {
            return Optional.of(new WalVerdict.NotContiguous(
                    segment.file(),
                    SegmentHeader.EPOCH_OFFSET,
                    "epoch " + header.epoch() + " follows epoch " + before.epoch()));
        }
        if (header.firstIndex() < before.firstIndex()) {
            return Optional.of(new WalVerdict.NotContiguous(
                    segment.file(),
                    SegmentHeader.FIRST_INDEX_OFFSET,
                    "starts at entry " + header.firstIndex() + ", but the segment before it starts at entry "
                            + before.firstIndex()));
        }
        return Optional.empty();
    }

    @Override
    public void close() throws IOException {
        for (OpenSegment segment : live) {
            segment.opened().close();
        }
    }
}
