package io.raftkv.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.LogPosition;
import io.raftkv.command.Mutation;
import io.raftkv.raft.Await;
import io.raftkv.statemachine.KvStateMachine;
import io.raftkv.statemachine.MemoryKeySpace;
import io.raftkv.statemachine.StoredValue;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the read cache never serves an outdated value or exceeds its limits. A fill loads a value from the store
 * after a miss, and {@code applied} reports a committed put, or a delete if the value is null.
 */
final class ReadCacheTest {
    private static final Bytes KEY = Bytes.utf8("k");

    private static StoredValue value(long revision, int bytes) {
        return new StoredValue(revision, Bytes.wrap(new byte[bytes]));
    }

    private static ReadCache cache(long entries, long bytes) {
        return new ReadCache(true, entries, bytes, Duration.ZERO);
    }

    @Test
    void shouldServeAViewOnlyValuesThatItHas() {
        ReadCache cache = cache(100, 1 << 20);
        MemoryKeySpace latest = new MemoryKeySpace();
        KvStateMachine machine = new KvStateMachine(latest);
        CommandGroup put = new CommandGroup(
                0,
                List.of(new Command.Write(KeyNamespace.DATA, List.of(), List.of(new Mutation.Put(KEY, Bytes.EMPTY)))));
        machine.apply(new LogPosition(1, 1), put);
        cache.reflects(1);
        MemoryKeySpace older = latest.copy();
        assertThat(cache.get(KEY, older, latest).revision()).isEqualTo(1);

        machine.apply(new LogPosition(1, 2), put);
        MemoryKeySpace newer = latest.copy();
        assertThat(cache.get(KEY, newer, latest).revision())
                .as("before the cache is updated")
                .isEqualTo(2);

        cache.applied(KEY, value(2, 0));
        cache.reflects(2);
        assertThat(cache.get(KEY, older, latest).revision()).isEqualTo(1);
        int readsBefore = newer.dataReads() + latest.dataReads();
        assertThat(cache.get(KEY, newer, latest).revision()).isEqualTo(2);
        assertThat(newer.dataReads() + latest.dataReads()).isEqualTo(readsBefore);
    }

    /** Otherwise a fill that reads before a commit and finishes after it would cache the old value permanently. */
    @Test
    void shouldOverwriteAFillThatReadBeforeTheCommit() throws Exception {
        ReadCache cache = cache(100, 1 << 20);
        AtomicReference<StoredValue> keySpace = new AtomicReference<>(value(1, 1));
        CountDownLatch hasRead = new CountDownLatch(1);
        CountDownLatch mayStore = new CountDownLatch(1);
        CompletableFuture<StoredValue> fill = CompletableFuture.supplyAsync(() -> cache.get(KEY, key -> {
            StoredValue old = keySpace.get();
            hasRead.countDown();
            awaitQuietly(mayStore);
            return old;
        }));
        assertThat(hasRead.await(60, TimeUnit.SECONDS)).isTrue();

        keySpace.set(value(2, 1));
        Thread apply = new Thread(() -> cache.applied(KEY, value(2, 1)));
        apply.start();
        Await.until(
                "the apply thread waits for the fill, or has finished",
                () -> apply.getState() != Thread.State.RUNNABLE && apply.getState() != Thread.State.NEW);
        mayStore.countDown();
        apply.join(60_000);
        assertThat(Await.result(fill).revision()).isEqualTo(1);

        assertThat(cache.get(KEY, key -> keySpace.get()).revision()).isEqualTo(2);
    }

    @Test
    void shouldDiscardFillThatCompletesAfterStateWasReplaced() throws Exception {
        ReadCache cache = cache(100, 1 << 20);
        CountDownLatch hasRead = new CountDownLatch(1);
        CountDownLatch mayStore = new CountDownLatch(1);
        CompletableFuture<StoredValue> fill = CompletableFuture.supplyAsync(() -> cache.get(KEY, key -> {
            hasRead.countDown();
            awaitQuietly(mayStore);
            return value(1, 1);
        }));
        assertThat(hasRead.await(60, TimeUnit.SECONDS)).isTrue();
        cache.invalidateAll();
        mayStore.countDown();
        Await.result(fill);

        assertThat(cache.getIfPresent(KEY)).isNull();
    }

    @Test
    void shouldApplyPutsAndDeletesOnlyToCachedKeys() {
        ReadCache cache = cache(100, 1 << 20);
        cache.applied(KEY, value(1, 1));
        assertThat(cache.getIfPresent(KEY)).as("written, never read").isNull();

        cache.get(KEY, key -> value(1, 1));
        cache.applied(KEY, value(2, 1));
        assertThat(cache.getIfPresent(KEY).revision()).isEqualTo(2);
        cache.applied(KEY, null);
        assertThat(cache.getIfPresent(KEY)).isNull();
    }

    @Test
    void shouldEnforceByteLimitWithAccurateAccounting() {
        long bytesMax = 100_000;
        ReadCache cache = cache(10_000, bytesMax);
        long largest = 0;
        for (int i = 0; i < 500; i++) {
            int size = 1 + i * 7 % 3000;
            cache.get(Bytes.utf8("key" + i), key -> value(1, size));
            cache.cleanUp();
            largest = Math.max(largest, cache.stats().bytes());
            assertThat(cache.stats().bytes()).isLessThanOrEqualTo(bytesMax);
        }
        assertThat(largest).isGreaterThan(bytesMax / 2);
        assertThat(cache.stats().evictions()).isPositive();
        for (int i = 0; i < 500; i++) {
            cache.applied(Bytes.utf8("key" + i), null);
        }
        cache.cleanUp();
        assertThat(cache.stats().bytes()).isZero();
    }

    /** In the last case, an entry's share of the bytes does not fit in an int. */
    @ParameterizedTest
    @ValueSource(longs = {1L << 20, 1L << 36})
    void shouldEnforceEntryLimit(long maxBytes) {
        ReadCache cache = cache(10, maxBytes);
        for (int i = 0; i < 100; i++) {
            cache.get(Bytes.utf8("key" + i), key -> value(1, 1));
            cache.cleanUp();
            assertThat(cache.stats().entries()).isBetween(1L, 10L);
        }
        assertThat(cache.stats().evictions()).isEqualTo(100 - cache.stats().entries());
    }

    @ParameterizedTest
    @CsvSource({"0, 1000", "1, 0", "5000, 0"})
    void shouldKeepAValueOnlyIfItFitsWithItsKeyAndOverhead(int excessBytes, long cachedBytes) {
        ReadCache cache = cache(10, 1000);
        int fittingBytes = 1000 - KEY.length() - ReadCache.ENTRY_OVERHEAD_BYTES;
        cache.get(KEY, key -> value(1, 1));

        cache.applied(KEY, value(2, fittingBytes + excessBytes));
        cache.cleanUp();

        assertThat(cache.getIfPresent(KEY) != null).isEqualTo(cachedBytes > 0);
        assertThat(cache.stats().bytes()).isEqualTo(cachedBytes);
    }

    @Test
    void shouldEvictAValueAfterItsTtl() {
        ReadCache cache = new ReadCache(true, 10, 1000, Duration.ofMillis(50));
        cache.get(KEY, key -> value(1, 1));

        Await.until("the value is evicted", () -> {
            cache.cleanUp();
            return cache.stats().entries() == 0;
        });

        assertThat(cache.stats().evictions()).isOne();
        assertThat(cache.stats().bytes()).isZero();
    }

    /** A read calls {@code getIfPresent} first, and {@code get} only if that finds nothing. */
    @Test
    void shouldCountEachReadAsOneHitOrOneMiss() {
        ReadCache cache = cache(10, 1000);
        assertThat(cache.getIfPresent(KEY)).isNull();
        cache.get(KEY, key -> value(1, 1));
        assertThat(cache.stats().hits()).isZero();

        assertThat(cache.getIfPresent(KEY)).isEqualTo(value(1, 1));
        assertThat(cache.get(KEY, key -> value(2, 1))).isEqualTo(value(1, 1));

        assertThat(cache.stats().hits()).isEqualTo(2);
        assertThat(cache.stats().misses()).isOne();
    }

    @Test
    void shouldReportTheShareOfReadsThatHit() {
        ReadCache cache = cache(10, 1000);
        assertThat(cache.stats().hitRate()).as("before the first read").isZero();

        for (int read = 0; read < 4; read++) {
            cache.get(KEY, key -> value(1, 1));
        }

        assertThat(cache.stats().hitRate()).isEqualTo(0.75);
    }

    @ParameterizedTest
    @CsvSource({"false, 10, 1000", "true, 0, 1000", "true, 10, 0"})
    void shouldReadThroughWhenDisabledOrALimitIsZero(boolean enabled, long maxEntries, long maxBytes) {
        ReadCache cache = new ReadCache(enabled, maxEntries, maxBytes, Duration.ZERO);
        assertThat(cache.get(KEY, key -> value(1, 1)).revision()).isEqualTo(1);
        assertThat(cache.get(KEY, key -> value(2, 1)).revision()).isEqualTo(2);
        assertThat(cache.stats().misses()).isEqualTo(2);
        assertThat(cache.stats().enabled()).isFalse();
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            if (!latch.await(60, TimeUnit.SECONDS)) {
                throw new AssertionError("the fill was never released");
            }
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
