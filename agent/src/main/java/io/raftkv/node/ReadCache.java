package io.raftkv.node;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.raftkv.api.node.CacheStats;
import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.StoredValue;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/**
 * Caches recently read values of the data space. It never retains a value that the key space has replaced:
 *
 * <ul>
 *   <li>A miss reads the key space <em>while holding</em> the cache's lock for that key.
 *   <li>The apply thread commits to the key space and then takes the same lock ({@link #applied}). A load that read
 *       before the commit has been stored by then and is overwritten; a later load reads the new value.
 *   <li>When the entire state is replaced, so is the cache. A load still in progress completes into the old cache,
 *       which is no longer read.
 * </ul>
 *
 * <p>One weigher enforces both limits: an entry's weight is its size, but at least {@code maxBytes} divided by
 * {@code maxEntries}. As a trade-off, with a mix of small and large values, eviction starts somewhat before either
 * limit is reached.
 */
public final class ReadCache {
    /** The per-entry overhead of the map node, the eviction queue nodes and the two wrappers. */
    static final int ENTRY_OVERHEAD_BYTES = 184;

    // Weights are summed as a long, but each is an int. Larger units keep an entry's weight well below that limit.
    private static final long WEIGHT_MAX = 1L << 40;

    private final boolean enabled;
    private final long maxEntries;
    private final long maxBytes;
    private final Duration ttl;
    private final LongAdder hits = new LongAdder();
    private final LongAdder misses = new LongAdder();
    private final LongAdder evictions = new LongAdder();
    private volatile Generation current;

    /** @param ttl zero for no expiry */
    public ReadCache(boolean enabled, long maxEntries, long maxBytes, Duration ttl) {
        this.enabled = enabled && maxEntries > 0 && maxBytes > 0;
        this.maxEntries = maxEntries;
        this.maxBytes = maxBytes;
        this.ttl = ttl;
        this.current = new Generation();
    }

    /** Returns the cached value, or {@code null}. Does not read the key space or count a miss. */
    public StoredValue getIfPresent(Bytes key) {
        if (!enabled) {
            return null;
        }
        StoredValue value = current.values.getIfPresent(key);
        if (value != null) {
            hits.increment();
        }
        return value;
    }

    /** Returns the cached value or loads it from {@code keySpace}. A {@code null} result is not cached. */
    public StoredValue get(Bytes key, Function<Bytes, StoredValue> keySpace) {
        if (!enabled) {
            misses.increment();
            return keySpace.apply(key);
        }
        boolean[] missed = new boolean[1];
        Generation generation = current;
        StoredValue value = generation.values.get(key, missingKey -> {
            missed[0] = true;
            StoredValue loaded = keySpace.apply(missingKey);
            generation.added(missingKey, loaded);
            return loaded;
        });
        (missed[0] ? misses : hits).increment();
        return value;
    }

    /**
     * Updates a cached key to {@code value}, or removes it if that is {@code null}. Called on the apply thread after
     * the commit. Uses {@code compute} because, unlike {@code computeIfPresent}, it waits for a concurrent load of the
     * same key.
     */
    public void applied(Bytes key, StoredValue value) {
        if (!enabled) {
            return;
        }
        Generation generation = current;
        generation.values.asMap().compute(key, (same, cached) -> {
            StoredValue next = cached == null ? null : value;
            generation.added(key, next);
            return next;
        });
    }

    /** Records that {@link #applied} has been called for every change up to this revision. */
    public void reflects(long revision) {
        current.revision = revision;
    }

    /**
     * Returns a key's value in a view of {@code latest}. Once the cache has reached the view's revision, an entry that
     * is not newer than the view has not changed since, so it is the view's value.
     */
    StoredValue get(Bytes key, KeySpaceReader view, KeySpaceReader latest) {
        long revision = view.header().revision();
        if (enabled && current.revision >= revision) {
            StoredValue value = getIfPresent(key);
            if (value == null) {
                value = get(key, missingKey -> latest.get(KeyNamespace.DATA, missingKey));
            }
            if (value != null && value.revision() <= revision) {
                return value;
            }
        }
        return view.get(KeyNamespace.DATA, key);
    }

    /** Discards all entries, including loads in progress. Called after the state is replaced and before it is read. */
    public void invalidateAll() {
        current = new Generation();
    }

    public CacheStats stats() {
        Generation generation = current;
        long hitCount = hits.sum();
        long missCount = misses.sum();
        return new CacheStats(
                enabled,
                generation.values.estimatedSize(),
                maxEntries,
                Math.max(0, generation.bytes.sum()),
                hitCount,
                missCount,
                hitCount == 0 ? 0 : (double) hitCount / (hitCount + missCount),
                evictions.sum());
    }

    /** Runs pending evictions, for tests and exact statistics. */
    void cleanUp() {
        current.values.cleanUp();
    }

    static long bytesOf(Bytes key, StoredValue value) {
        return (long) key.length() + value.value().length() + ENTRY_OVERHEAD_BYTES;
    }

    /** The cache contents between two replacements of the state. */
    private final class Generation {
        private final LongAdder bytes = new LongAdder();
        private final Cache<Bytes, StoredValue> values;
        private volatile long revision = -1;

        Generation() {
            long share = Math.max(1, maxBytes / Math.max(1, maxEntries));
            long unit = 1 + Math.max(maxBytes / WEIGHT_MAX, share / Integer.MAX_VALUE);
            Caffeine<Bytes, StoredValue> builder = Caffeine.newBuilder()
                    .executor(Runnable::run)
                    .maximumWeight(maxBytes / unit)
                    .weigher((Bytes key, StoredValue value) ->
                            (int) Math.min(Integer.MAX_VALUE, (Math.max(share, bytesOf(key, value)) + unit - 1) / unit))
                    .evictionListener((key, value, cause) -> evictions.increment())
                    .removalListener((key, value, cause) -> removed(key, value));
            if (!ttl.isZero()) {
                builder.expireAfterWrite(ttl);
            }
            values = builder.build();
        }

        void added(Bytes key, StoredValue value) {
            if (value != null) {
                bytes.add(bytesOf(key, value));
            }
        }

        private void removed(Bytes key, StoredValue value) {
            if (key != null && value != null) {
                bytes.add(-bytesOf(key, value));
            }
        }
    }
}
