package io.raftkv.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.StateHash;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

/**
 * The cache may evict any key, but must never return outdated metadata. It has at most one slot per 2,048 bytes of
 * heap.
 */
final class ValueMetadataCacheTest {
    private static final long HEAP_BYTES = 64 << 20;

    private final ValueMetadataCache cache = new ValueMetadataCache(HEAP_BYTES);

    private static Bytes key(int number) {
        return Bytes.utf8("key" + number);
    }

    private static ValueMetadata metadata(long number) {
        return new ValueMetadata(number, number + 1, new StateHash(number + 2, number + 3), null);
    }

    @RepeatedTest(5)
    void shouldReturnLatestWriteOrMiss() {
        long seed = new Random().nextLong();
        Random random = new Random(seed);
        int keys = 1 << 8 + random.nextInt(10);
        Map<Integer, ValueMetadata> expected = new HashMap<>();
        for (int i = 0; i < 200_000; i++) {
            int number = random.nextInt(keys);
            ValueMetadata found = cache.get(KeyNamespace.DATA, key(number));
            if (found != null) {
                assertThat(found).as("seed %s, step %s", seed, i).isEqualTo(expected.get(number));
            }
            if (random.nextInt(10) == 0) {
                cache.remove(KeyNamespace.DATA, key(number));
                expected.remove(number);
            } else {
                cache.put(KeyNamespace.DATA, key(number), metadata(i));
                expected.put(number, metadata(i));
            }
        }
    }

    @Test
    void shouldRetainMostKeysWithinCapacity() {
        int keys = (int) (HEAP_BYTES / 2048 / 4);
        for (int round = 0; round < 3; round++) {
            for (int number = 0; number < keys; number++) {
                cache.put(KeyNamespace.DATA, key(number), metadata(number));
            }
        }
        int hits = 0;
        for (int number = 0; number < keys; number++) {
            hits += cache.get(KeyNamespace.DATA, key(number)) == null ? 0 : 1;
        }
        assertThat(hits).isGreaterThan(keys * 9 / 10);
    }

    @Test
    void shouldGrowWithoutLosingKeysUntilItsShareOfTheHeapIsFull() {
        ValueMetadataCache small = new ValueMetadataCache(4 << 20);
        List<Bytes> cached = new ArrayList<>();
        for (int number = 0; number < 5000; number++) {
            small.put(KeyNamespace.DATA, key(number), metadata(number));
            assertThat(small.get(KeyNamespace.DATA, key(number))).isEqualTo(metadata(number));
            cached.add(key(number));
            if (number % 50 == 49) {
                int before = cached.size() - 50;
                cached.removeIf(key -> small.get(KeyNamespace.DATA, key) == null);
                assertThat(cached.size()).isBetween(before, 2048);
            }
        }
    }

    @Test
    void shouldNotCacheOversizedKeys() {
        Bytes longest = Bytes.wrap(new byte[ValueMetadataCache.KEY_BYTES_MAX]);
        Bytes tooLong = Bytes.wrap(new byte[ValueMetadataCache.KEY_BYTES_MAX + 1]);
        cache.put(KeyNamespace.DATA, longest, metadata(1));
        cache.put(KeyNamespace.DATA, tooLong, metadata(2));
        assertThat(cache.get(KeyNamespace.DATA, longest)).isEqualTo(metadata(1));
        assertThat(cache.get(KeyNamespace.DATA, tooLong)).isNull();
    }

    @Test
    void shouldDistinguishSameKeyInDifferentSpaces() {
        cache.put(KeyNamespace.DATA, key(1), metadata(1));
        assertThat(cache.get(KeyNamespace.SYSTEM, key(1))).isNull();
        cache.put(KeyNamespace.SYSTEM, key(1), metadata(2));
        cache.remove(KeyNamespace.SYSTEM, key(1));
        assertThat(cache.get(KeyNamespace.DATA, key(1))).isEqualTo(metadata(1));
    }
}
