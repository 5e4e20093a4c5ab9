package io.raftkv.backup;

import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntryVisitor;
import java.nio.file.Path;

/** Collects an archive's {@link ArchiveTimes} while its log is verified. */
final class ArchiveTimesCollector implements WalEntryVisitor {
    private final long afterIndex;
    private long earliestMillis = Long.MAX_VALUE;
    private long latestMillis;
    private long setbackMillis;

    ArchiveTimesCollector(long afterIndex) {
        this.afterIndex = afterIndex;
    }

    @Override
    public void entry(WalEntry entry, Path file, long offset, long length) {
        if (entry.index() > afterIndex && entry.stampMillis() > 0) {
            earliestMillis = Math.min(earliestMillis, entry.stampMillis());
            latestMillis = Math.max(latestMillis, entry.stampMillis());
            setbackMillis = Math.max(setbackMillis, latestMillis - entry.stampMillis());
        }
    }

    ArchiveTimes times(Long createdMillis, Long currentAtMillis) {
        return latestMillis == 0
                ? new ArchiveTimes(null, null, 0, createdMillis, currentAtMillis)
                : new ArchiveTimes(earliestMillis, latestMillis, setbackMillis, createdMillis, currentAtMillis);
    }
}
