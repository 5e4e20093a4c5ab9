package io.raftkv.offline;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.StateHeader;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.ScanVisitor;
import io.raftkv.statemachine.StoredValue;
import io.raftkv.util.Check;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Samples keys during another caller's full scan, so that sampling needs no separate scan. Each key is ranked by a
 * seeded hash, and the lowest ranks form the sample (bottom-k). Every key is equally likely to be chosen,
 * regardless of scan order or thread count.
 */
final class SamplingReader implements KeySpaceReader {
    private final KeySpaceReader reader;
    private final int size;
    private final long seed;
    private final PriorityQueue<Candidate> candidates = new PriorityQueue<>(Comparator.reverseOrder());
    /**
     * Keys with a higher rank cannot be in the sample. This excludes nearly all keys, so it is checked without the
     * lock.
     */
    private volatile long highestRank = Long.MAX_VALUE;

    /** @param seed the sampling seed; the same state and seed give the same keys */
    SamplingReader(KeySpaceReader reader, int size, long seed) {
        Check.argument(size >= 0, "a sample of %s keys", size);
        this.reader = reader;
        this.size = size;
        this.seed = mix(seed);
    }

    private record Candidate(long rank, Bytes key, long revision) implements Comparable<Candidate> {
        @Override
        public int compareTo(Candidate other) {
            int byRank = Long.compare(rank, other.rank);
            return byRank != 0 ? byRank : key.compareTo(other.key);
        }
    }

    /** @param key the key as text, or as base64 if it is not valid UTF-8 */
    record SampledKey(String key, String encoding, long revision) {}

    /** Returns the sampled data keys in key order, or all keys if there are no more than the sample size. */
    synchronized List<SampledKey> keys() {
        return candidates.stream()
                .sorted(Comparator.comparing(Candidate::key))
                .map(one -> {
                    PrintableBytes shown = PrintableBytes.of(one.key());
                    return new SampledKey(shown.data(), shown.encoding(), one.revision());
                })
                .toList();
    }

    private void offer(Bytes key, StoredValue value) {
        long rank = rank(key);
        if (rank <= highestRank) {
            add(new Candidate(rank, key, value.revision()));
        }
    }

    private synchronized void add(Candidate one) {
        candidates.add(one);
        if (candidates.size() > size) {
            candidates.poll();
            highestRank =
                    candidates.isEmpty() ? Long.MIN_VALUE : candidates.peek().rank();
        }
    }

    /** Computes a seeded FNV-1a hash of the key. */
    private long rank(Bytes key) {
        long hash = seed;
        for (byte one : key.unsafeArray()) {
            hash = (hash ^ one & 0xff) * 0x100000001b3L;
        }
        return mix(hash);
    }

    /** Applies the SplitMix64 finalizer, in which every input bit affects every output bit. */
    private static long mix(long bits) {
        long first = (bits ^ bits >>> 30) * 0xbf58476d1ce4e5b9L;
        long second = (first ^ first >>> 27) * 0x94d049bb133111ebL;
        return second ^ second >>> 31;
    }

    @Override
    public void scan(KeyNamespace keyNamespace, KeyRange range, boolean reverse, ScanVisitor visitor) {
        boolean sampled = keyNamespace == KeyNamespace.DATA && size > 0;
        reader.scan(keyNamespace, range, reverse, (key, value) -> {
            if (sampled) {
                offer(key, value);
            }
            return visitor.visit(key, value);
        });
    }

    @Override
    public List<KeyRange> splitRanges(int count) {
        return reader.splitRanges(count);
    }

    @Override
    public StoredValue get(KeyNamespace keyNamespace, Bytes key) {
        return reader.get(keyNamespace, key);
    }

    @Override
    public StateHeader header() {
        return reader.header();
    }

    @Override
    public Bytes local(String name) {
        return reader.local(name);
    }
}
