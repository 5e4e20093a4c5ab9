package io.raftkv.wal;

import io.raftkv.disk.Disk;
import io.raftkv.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Finds all defects in a stopped node's WAL, because a bad disk rarely damages only one file. {@link WalScanner} stops
 * at the first defect. Reads every byte and modifies nothing.
 *
 * <p>Each segment is read up to its first invalid record, after which its content is indistinguishable from garbage.
 * Later segments are still read.
 */
public final class WalVerifier implements Closeable {
    private final Disk disk;
    private final List<WalVerdict> verdicts = new ArrayList<>();
    private final List<DiskFile> opened = new ArrayList<>();
    /** Contains {@code null} for an invalid segment file, so that its neighbors are not compared with each other. */
    private final List<OpenSegment> segments = new ArrayList<>();

    private WalVerifier(Disk disk) {
        this.disk = disk;
    }

    /**
     * Verifies a WAL directory.
     *
     * @param expected the node's cluster ID; if empty, the first segment's ID is used
     * @return all defects and any torn tail, in log order; empty for an intact log
     * @throws IOException if the directory cannot be listed; an unreadable file is reported as a defect
     */
    public static List<WalVerdict> verify(Disk disk, Path directory, Optional<UUID> expected) throws IOException {
        try (WalVerifier examination = new WalVerifier(disk)) {
            examination.openSegments(disk.list(directory).stream()
                    .filter(file -> file.getFileName().toString().endsWith(SegmentName.SUFFIX))
                    .toList());
            examination.check(expected);
            return List.copyOf(examination.verdicts);
        }
    }

    /** Opens the segments from newest to oldest, skipping any that a log reset made obsolete. */
    private void openSegments(List<Path> files) {
        for (int position = files.size() - 1; position >= 0; position--) {
            OpenSegment segment = openOne(files.get(position));
            segments.add(0, segment);
            if (segment != null && segment.header().startsOver()) {
                return;
            }
        }
    }

    private OpenSegment openOne(Path file) {
        Optional<SegmentName> name = SegmentName.parse(file);
        if (name.isEmpty()) {
            verdicts.add(0, new WalVerdict.NotContiguous(file, 0, "this is not the name of a log segment"));
            return null;
        }
        try {
            DiskFile data = disk.openForReading(file);
            opened.add(data);
            WindowedFileReader window = new WindowedFileReader(data);
            SegmentHeader header = SegmentHeader.decode(
                    window.read(0, SegmentHeader.SIZE_BYTES).slice());
            window.release();
            if (SegmentName.of(header).equals(name.get())) {
                return new OpenSegment(file, header, data, window);
            }
            verdicts.add(
                    0,
                    new WalVerdict.NotContiguous(
                            file,
                            SegmentHeader.SEQUENCE_OFFSET,
                            "the file was renamed; its name was " + SegmentName.of(header)));
        } catch (MalformedHeaderException e) {
            verdicts.add(0, new WalVerdict.Damaged(file, e.offset(), e.getMessage()));
        } catch (IOException e) {
            verdicts.add(0, unreadable(file, e));
        }
        return null;
    }

    private void check(Optional<UUID> expected) {
        Optional<UUID> clusterId = expected;
        OpenSegment previous = null;
        for (int position = 0; position < segments.size(); position++) {
            OpenSegment segment = segments.get(position);
            if (segment != null) {
                UUID actual = segment.header().clusterId();
                clusterId = clusterId.or(() -> Optional.of(actual));
                if (!actual.equals(clusterId.get())) {
                    verdicts.add(new WalVerdict.ForeignCluster(segment.file(), clusterId.get(), actual));
                }
                if (previous != null) {
                    OpenSegments.checkContinuity(previous.header(), segment).ifPresent(verdicts::add);
                }
                check(segment, position);
            }
            previous = segment;
        }
    }

    private void check(OpenSegment segment, int position) {
        try {
            SegmentScanResult result =
                    new SegmentScanner(segment.window(), segment.header()).run((header, offset, record) -> true);
            segment.window().release();
            if (result.end() == SegmentEndKind.DAMAGED) {
                verdicts.add(new WalVerdict.Damaged(segment.file(), result.endOffset(), result.reason()));
            } else if (position + 1 == segments.size()) {
                WalScanner.checkTail(segment, result).ifPresent(verdicts::add);
            } else if (follows(segments.get(position + 1), segment)) {
                WalScanner.checkAgainstSuccessor(segments.get(position + 1).header(), segment, result)
                        .ifPresent(verdicts::add);
            }
        } catch (IOException e) {
            verdicts.add(unreadable(segment.file(), e));
        }
    }

    /** Returns whether the next segment is a valid successor. If it is not, its own defect is reported instead. */
    private static boolean follows(OpenSegment next, OpenSegment segment) {
        return next != null
                && OpenSegments.checkContinuity(segment.header(), next).isEmpty();
    }

    private static WalVerdict unreadable(Path file, IOException cause) {
        return new WalVerdict.Damaged(file, 0, "cannot be read: " + cause);
    }

    @Override
    public void close() throws IOException {
        for (DiskFile file : opened) {
            file.close();
        }
    }
}
