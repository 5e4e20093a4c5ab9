package io.raftkv.node.revision;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.raftkv.command.KeyRange;
import io.raftkv.statemachine.KeySpaceReader;
import java.time.Duration;

/**
 * Creates {@link RevisionReader}s for the pages of a listing. Each page would otherwise scan all later changes again,
 * which makes a listing at an old revision quadratic. The past never changes, so a later page reuses the first page's
 * result. Thread-safe.
 */
public final class RevisionReaderCache {
    /** A shorter scan takes less than a millisecond. */
    private static final long SCANNED_MIN = 1000;

    /** A comparison lists two revisions at once. */
    private static final int LISTINGS_MAX = 2;

    private static final Duration PAGE_INTERVAL_MAX = Duration.ofSeconds(30);

    /** The values are soft, because no request's memory accounts for them. */
    private final Cache<Long, RevisionReader.Changes> scans = Caffeine.newBuilder()
            .maximumSize(LISTINGS_MAX)
            .expireAfterAccess(PAGE_INTERVAL_MAX)
            .softValues()
            .executor(Runnable::run)
            .build();

    private final long scannedMin;

    public RevisionReaderCache() {
        this(SCANNED_MIN);
    }

    RevisionReaderCache(long scannedMin) {
        this.scannedMin = scannedMin;
    }

    /** Returns the same state as {@link RevisionReader#at}. */
    public KeySpaceReader at(KeySpaceReader view, long revision, KeyRange range) {
        long current = view.header().revision();
        if (range.isSingleKey() || current - revision < scannedMin) {
            return RevisionReader.at(view, revision, range);
        }
        RevisionReader.requireReadable(view, revision);
        RevisionReader.Changes changes = scans.getIfPresent(revision);
        if (changes == null
                || changes.upTo() > current
                || !changes.range().intersect(range).equals(range)) {
            changes = RevisionReader.scanChanges(view, revision, range);
            scans.put(revision, changes);
        }
        return RevisionReader.before(changes, RevisionReader.at(view, changes.upTo(), range));
    }
}
