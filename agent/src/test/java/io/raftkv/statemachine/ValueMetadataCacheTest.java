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

/** It may forget, but what it says is true. */
final class ValueMetadataCacheTest {
    private static final long HEAP_BYTES = 64 << 20;

    private final ValueMetadataCache recent = new ValueMetadataCache(HEAP_BYTES);

    private static Bytes key(int number) {
        return Bytes.utf8("key" + number);
    }

    private static ValueMetadata stats(long number) {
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
            ValueMetadata found = recent.get(KeyNamespace.DATA, key(number));
            if (found != null) {
                assertThat(found).as("seed %s, step %s", seed, i).isEqualTo(expected.get(number));
            }
            if (random.nextInt(10) == 0) {
                recent.remove(KeyNamespace.DATA, key(number));
                expected.remove(number);
            } else {
                recent.put(KeyNamespace.DATA, key(number), stats(i));
                expected.put(number, stats(i));
            }
        }
    }

    @Test
    void shouldRetainMostKeysWithinCapacity() {
        int keys = (int) (HEAP_BYTES / 2048 / 4);
        for (int round = 0; round < 3; round++) {
            for (int number = 0; number < keys; number++) {
                recent.put(KeyNamespace.DATA, key(number), stats(number));
            }
        }
        int known = 0;
        for (int number = 0; number < keys; number++) {
            known += recent.get(KeyNamespace.DATA, key(number)) == null ? 0 : 1;
        }
        assertThat(known).isGreaterThan(keys * 9 / 10);
    }

    @Test
    void shouldGrowWithoutLosingKeysUntilItsShareOfTheHeapIsFull() {
        ValueMetadataCache small = new ValueMetadataCache(4 << 20);
        List<Bytes> cached = new ArrayList<>();
        for (int number = 0; number < 5000; number++) {
            small.put(KeyNamespace.DATA, key(number), stats(number));
            assertThat(small.get(KeyNamespace.DATA, key(number))).isEqualTo(stats(number));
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
        recent.put(KeyNamespace.DATA, longest, stats(1));
        recent.put(KeyNamespace.DATA, tooLong, stats(2));
        assertThat(recent.get(KeyNamespace.DATA, longest)).isEqualTo(stats(1));
        assertThat(recent.get(KeyNamespace.DATA, tooLong)).isNull();
    }

    @Test
    void shouldDistinguishSameKeyInDifferentSpaces() {
        recent.put(KeyNamespace.DATA, key(1), stats(1));
        assertThat(recent.get(KeyNamespace.SYSTEM, key(1))).isNull();
        recent.put(KeyNamespace.SYSTEM, key(1), stats(2));
        recent.remove(KeyNamespace.SYSTEM, key(1));
        assertThat(recent.get(KeyNamespace.DATA, key(1))).isEqualTo(stats(1));
    }
}
