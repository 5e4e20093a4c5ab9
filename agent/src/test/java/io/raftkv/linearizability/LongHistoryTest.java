package io.raftkv.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.campaign.Campaign;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that the search reaches a verdict on histories as long as those from real clusters, valid or mutated. */
@Tag("seeded")
class LongHistoryTest {
    private static final int OPERATIONS_PER_COMPONENT = 100;
    private static final int CONCURRENCY = 4;

    @ParameterizedTest
    @EnumSource
    void shouldDecideLongHistories(CheckMode checkMode) {
        int components = Campaign.scaled(200, 3000);
        List<Operation> history = new ArrayList<>();
        for (int i = 0; i < components; i++) {
            history.addAll(component(i));
        }
        long started = System.nanoTime();
        Verdict verdict = HistoryChecker.check(history, checkMode);
        assertThat(verdict).isInstanceOf(Verdict.Linearizable.class);
        long configurations = ((Verdict.Linearizable) verdict).steps();
        System.out.printf(
                "long history by %s: %d operations, %d configurations, %.1f s%n",
                checkMode, history.size(), configurations, (System.nanoTime() - started) / 1e9);
    }

    @ParameterizedTest
    @EnumSource
    void shouldDecideLongMutatedHistories(CheckMode checkMode) {
        int[] rejected = new int[1];
        long[] started = {System.nanoTime()};
        Campaign.of("long mutated histories by " + checkMode, 30, 3000).forEachSeed(seed -> {
            List<String> keys = List.of("x", "y", "z");
            RandomHistory random = new RandomHistory(seed, keys, 0, 0);
            List<Operation> history = random.of(OPERATIONS_PER_COMPONENT, CONCURRENCY);
            Verdict verdict = HistoryChecker.check(random.mutate(random.mutate(history)), checkMode);
            assertThat(verdict).isNotInstanceOf(Verdict.Undecided.class);
            rejected[0] += verdict instanceof Verdict.Violation ? 1 : 0;
        });
        System.out.printf(
                "mutated histories rejected: %d, in %.1f s%n", rejected[0], (System.nanoTime() - started[0]) / 1e9);
    }

    /**
     * Returns a valid history on three keys of its own. Components do not overlap in time, so revisions increase over
     * time across all components.
     */
    private static List<Operation> component(int number) {
        List<String> keys = List.of(number + "/x", number + "/y", number + "/z");
        return new RandomHistory(number, keys, number * 1_000_000L, number * 1_000L)
                .of(OPERATIONS_PER_COMPONENT, CONCURRENCY);
    }
}
