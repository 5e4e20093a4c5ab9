package io.raftkv.rocks;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.rocksdb.LiveFileMetaData;

/** Splits the key space into ranges of similar byte size for parallel scans. */
final class KeyRangeSplitter {
    private KeyRangeSplitter() {}

    /**
     * Splits at the first keys of the data column family's files, which requires no reads. Files overlap, so the ranges
     * are only roughly equal.
     *
     * @return at most {@code count} contiguous ranges that cover all keys
     */
    static List<KeyRange> split(List<LiveFileMetaData> files, int count) {
        List<LiveFileMetaData> sortedFiles = files.stream()
                .filter(file -> Arrays.equals(file.columnFamilyName(), ColumnFamily.DATA.familyName()))
                .sorted(Comparator.comparing(file -> Bytes.wrap(file.smallestKey())))
                .toList();
        long totalBytes = sortedFiles.stream().mapToLong(LiveFileMetaData::size).sum();
        List<KeyRange> parts = new ArrayList<>();
        Bytes start = Bytes.EMPTY;
        long cumulativeBytes = 0;
        for (LiveFileMetaData file : sortedFiles) {
            Bytes begin = Bytes.wrap(file.smallestKey());
            boolean full = cumulativeBytes * count >= totalBytes * (parts.size() + 1);
            if (full && begin.compareTo(start) > 0) {
                parts.add(new KeyRange(start, begin));
                start = begin;
            }
            cumulativeBytes += file.size();
        }
        parts.add(new KeyRange(start, null));
        return parts;
    }
}
