package io.raftkv.node.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.campaign.Campaign;
import io.raftkv.command.Bytes;
import io.raftkv.statemachine.AppliedChanges;
import io.raftkv.statemachine.AppliedKeyChange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the ring buffer of recent changes from which watches resume. */
@Tag("seeded")
final class WatchBufferTest {
    private static final int BYTES = WatchBuffer.MIN_BYTES;
    private static final int HEADER_BYTES = 41;

    /** Compares random reads with a plain list of all changes. Resets and gaps in the revisions occur at random. */
    @Test
    void shouldMatchListModelOrReportEviction() {
        Campaign.of("history against a list", 3, 100).forEachSeed(seed -> {
            Random random = new Random(seed);
            WatchBuffer buffer = new WatchBuffer(BYTES, 0);
            List<KeyChangeEvent> list = new ArrayList<>();
            long unknownUpTo = 0;
            int evictedReads = 0;
            for (int step = 0; step < 10_000; step++) {
                if (random.nextInt(1500) == 0) {
                    unknownUpTo = buffer.newest() + 1 + random.nextInt(100);
                    if (random.nextBoolean()) {
                        buffer.reset(unknownUpTo);
                    } else {
                        buffer.append(new AppliedChanges(unknownUpTo, List.of()), unknownUpTo, 0);
                    }
                }
                append(buffer, list, random, step);
                assertThat(buffer.oldest()).isBetween(unknownUpTo, buffer.newest());
                long after = buffer.oldest() - 20 + random.nextLong(buffer.newest() - buffer.oldest() + 21);
                long upTo = Math.min(buffer.newest(), after + random.nextInt(40));
                List<KeyChangeEvent> read = new ArrayList<>();
                Predicate<Bytes> wanted = key -> key.length() % 3 != 0;
                boolean complete = buffer.read(after, upTo, wanted, read::add);
                assertThat(complete).isEqualTo(after >= buffer.oldest());
                evictedReads += complete ? 0 : 1;
                assertThat(read).isEqualTo(complete ? between(list, after, upTo, wanted) : List.of());
            }
            assertThat(evictedReads).isBetween(1, 5000);
        });
    }

    private static List<KeyChangeEvent> between(
            List<KeyChangeEvent> list, long after, long upTo, Predicate<Bytes> wanted) {
        int from = list.size();
        while (from > 0 && list.get(from - 1).revision() > after) {
            from--;
        }
        return list.subList(from, list.size()).stream()
                .filter(change -> change.revision() <= upTo && wanted.test(change.key()))
                .toList();
    }

    /** Appends up to two commands. Revisions are skipped at random, as they are by writes to the system key space. */
    private static void append(WatchBuffer buffer, List<KeyChangeEvent> list, Random random, long nanos) {
        List<AppliedKeyChange> steps = new ArrayList<>();
        long revision = buffer.newest();
        for (int commands = random.nextInt(3); commands > 0; commands--) {
            int size = 1 + random.nextInt(4);
            long bookmark = revision + size;
            for (int i = 0; i < size; i++) {
                Bytes key = bytes(random, 1 + random.nextInt(random.nextInt(500) == 0 ? 64 << 10 : 30));
                int length = random.nextInt(300) == 0 ? (64 << 10) - 1 + random.nextInt(3) : random.nextInt(300);
                Bytes value = random.nextInt(5) == 0 ? null : bytes(random, length);
                KeyChangeKind kind = value == null
                        ? KeyChangeKind.DELETE
                        : length > 64 << 10 ? KeyChangeKind.OMITTED : KeyChangeKind.PUT;
                long previous = random.nextInt(1000);
                steps.add(new AppliedKeyChange(++revision, previous, i == 0, key, value, null));
                list.add(new KeyChangeEvent(
                        revision,
                        previous,
                        bookmark,
                        nanos,
                        kind,
                        key,
                        kind == KeyChangeKind.PUT ? value : Bytes.EMPTY));
            }
            revision += random.nextInt(2);
        }
        buffer.append(new AppliedChanges(buffer.newest(), steps), revision, nanos);
    }

    private static Bytes bytes(Random random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    @Test
    void shouldEvictOnlyOnceTheChangesAndTheirHeadersExceedItsSize() {
        WatchBuffer buffer = new WatchBuffer(BYTES, 0);
        for (int i = 0; i < BYTES / 1024; i++) {
            put(buffer, 1024 - HEADER_BYTES - "k".length());
        }
        assertThat(buffer.oldest()).isZero();

        put(buffer, 0);

        assertThat(buffer.oldest()).isPositive();
    }

    @Test
    void shouldUseNearlyAllOfItsMemory() {
        WatchBuffer buffer = new WatchBuffer(16 << 20, 0);
        for (int i = 0; i < 100_000; i++) {
            put(buffer, 300);
        }
        // Each change takes 342 bytes with its header and key, so 16 MiB can hold about 49,000.
        assertThat(buffer.newest() - buffer.oldest()).isBetween(47_000L, 50_000L);
    }

    @Test
    void shouldReportChangesEvictedDuringRead() {
        WatchBuffer buffer = new WatchBuffer(BYTES, 0);
        put(buffer, 1000);
        put(buffer, 1000);
        List<Long> seen = new ArrayList<>();

        boolean complete = buffer.read(0, 2, key -> true, change -> {
            while (buffer.oldest() == 0) {
                put(buffer, 1000);
            }
            return seen.add(change.revision());
        });

        assertThat(complete).isFalse();
        assertThat(seen).containsExactly(1L);
    }

    @Test
    void shouldNeverShowBytesThatAreBeingOverwritten() {
        WatchBuffer buffer = new WatchBuffer(BYTES, 0);
        CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 300_000; i++) {
                put(buffer, 3000);
            }
        });
        while (!writer.isDone()) {
            long after = buffer.oldest();
            long[] expected = {after};
            buffer.read(after, Math.min(after + 3, buffer.newest()), key -> true, change -> {
                assertThat(change.revision()).isEqualTo(++expected[0]);
                assertThat(change.value()).isEqualTo(filled(change.revision(), 3000));
                return true;
            });
        }
        writer.join();
    }

    private static void put(WatchBuffer buffer, int valueBytes) {
        long revision = buffer.newest() + 1;
        AppliedKeyChange appliedKeyChange =
                new AppliedKeyChange(revision, 0, true, Bytes.utf8("k"), filled(revision, valueBytes), null);
        buffer.append(new AppliedChanges(revision - 1, List.of(appliedKeyChange)), revision, 0);
    }

    private static Bytes filled(long revision, int length) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) revision);
        return Bytes.wrap(bytes);
    }
}
