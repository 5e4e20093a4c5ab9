package io.raftkv.node.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ErrorCode;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.Mutation;
import io.raftkv.statemachine.KeyChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

/**
 * Checks watches that continue from the revision history on disk, because the in-memory buffer lacks their changes.
 * {@code node.install} applies a write as if it had arrived in a snapshot, so the write bypasses the buffer.
 */
final class StoredChangesTest {
    private final SteppedWatches node = new SteppedWatches();

    @BeforeEach
    void enableHistory() {
        node.apply(new Command.EnableHistory(3_600_000, 1L << 30, 0));
    }

    @RepeatedTest(10)
    void shouldDeliverEveryChangeOnceAndNoneBelowReportedProgress(RepetitionInfo seed) {
        Random random = new Random(seed.getCurrentRepetition());
        SteppedWatches.Receiver client = node.stream("a");
        NavigableMap<Long, Integer> eventsAtProgress = new TreeMap<>();
        node.watchHub.requestProgress(delivered -> {
            eventsAtProgress.putIfAbsent(
                    delivered.applyAsLong(client.subscription), client.keys().size());
            return false;
        });

        for (int step = 0; step < 400; step++) {
            switch (random.nextInt(8)) {
                case 0, 1 -> node.apply(write(random));
                case 2 -> node.install(write(random));
                case 3 -> client.stalled = true;
                case 4 -> client.resume();
                case 5 -> Optional.ofNullable(node.lookUps.poll()).ifPresent(Runnable::run);
                default -> node.watchHub.runOnce();
            }
        }
        client.resume();
        node.pass(Duration.ofSeconds(1));

        List<Long> expected = node.log.stream()
                .filter(change -> change.key().toUtf8().startsWith("a"))
                .map(KeyChange::revision)
                .toList();
        assertThat(client.responses)
                .flatMap(WatchResponse::changes)
                .map(KeyChangeEvent::revision)
                .isEqualTo(expected);
        eventsAtProgress.forEach((progress, received) ->
                assertThat(expected.subList(received, expected.size())).allMatch(later -> later > progress));
        assertThat(eventsAtProgress.lastKey()).isEqualTo(node.revision());
    }

    @RepeatedTest(5)
    void shouldGiveEachWatcherOfASharedScanItsOwnChangesInWholeCommands(RepetitionInfo seed) {
        Random random = new Random(seed.getCurrentRepetition());
        List<Runnable> checks = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            node.apply(write(random));
        }
        for (int i = 0; i < 60; i++) {
            KeyRange range =
                    KeyRange.prefix(Bytes.utf8(List.of("", "a", "a1", "b2").get(random.nextInt(4))));
            long after = random.nextLong(node.revision());
            SteppedWatches.Receiver client = node.openComplete(range, after);
            checks.add(() -> {
                assertThat(client.responses)
                        .allMatch(response -> response.bookmark().isPresent())
                        .flatMap(WatchResponse::changes)
                        .map(KeyChangeEvent::revision)
                        .isEqualTo(node.log.stream()
                                .filter(change -> change.revision() > after && range.contains(change.key()))
                                .map(KeyChange::revision)
                                .toList());
            });
        }

        node.pass(Duration.ofSeconds(3));

        checks.forEach(Runnable::run);
    }

    /** The floor is the oldest retained revision. A watch delivers the changes after the revision that it names. */
    @Test
    void shouldResumeAtTheFloorButNotBelowIt() {
        node.put("a", 1);
        node.put("b", 1);
        long floor = node.revision();
        node.install(new Command.PruneHistory(floor));

        SteppedWatches.Receiver atFloor = node.open(KeyRange.ALL, Optional.of(floor - 1), false, Optional.empty());
        SteppedWatches.Receiver below = node.open(KeyRange.ALL, Optional.of(floor - 2), false, Optional.empty());
        node.settle();

        assertThat(atFloor.keys()).containsExactly("b");
        assertThat(below.watchTermination.code()).isEqualTo(ErrorCode.COMPACTED);
        assertThat(below.watchTermination.oldest()).isEqualTo(floor - 1);
    }

    @Test
    void shouldEndAWatchAtANewEpoch() {
        SteppedWatches.Receiver client = node.stream("a");

        node.apply(new Command.OpenEpoch(2));
        node.settle();

        assertThat(client.watchTermination.code()).isEqualTo(ErrorCode.COMPACTED);
    }

    private static Command write(Random random) {
        List<Mutation> mutations = new ArrayList<>();
        for (int i = random.nextInt(6); i >= 0; i--) {
            Bytes key = Bytes.utf8((random.nextBoolean() ? "a" : "b") + random.nextInt(3));
            mutations.add(
                    random.nextInt(4) == 0
                            ? new Mutation.Delete(key)
                            : new Mutation.Put(key, Bytes.wrap(new byte[random.nextInt(70_000)])));
        }
        return new Command.Write(KeyNamespace.DATA, List.of(), mutations);
    }
}
