package io.raftkv.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.campaign.Campaign;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares the checker with a brute-force search on small histories, both linearizable and not. */
@Tag("seeded")
class BruteForceAgreementTest {
    private static final List<String> KEYS = List.of("x", "y", "z");

    @ParameterizedTest
    @EnumSource
    void shouldAgreeWithBruteForceOnSmallHistories(CheckMode checkMode) {
        int[] accepted = new int[1];
        int[] rejected = new int[1];
        Campaign campaign = Campaign.of("small histories by " + checkMode, 5_000, 300_000);
        campaign.forEachSeed(seed -> {
            List<Operation> history = history(seed, KEYS.subList(0, 1 + (int) (seed % KEYS.size())), checkMode);
            Verdict verdict = HistoryChecker.check(history, checkMode);
            assertThat(verdict)
                    .as("%s", history)
                    .isInstanceOf(
                            new BruteForceChecker(history, checkMode).isLinearizable()
                                    ? Verdict.Linearizable.class
                                    : Verdict.Violation.class);
            int[] counter = verdict instanceof Verdict.Linearizable ? accepted : rejected;
            counter[0]++;
        });
        System.out.println(
                "small histories by " + checkMode + ": " + accepted[0] + " accepted, " + rejected[0] + " rejected");
        int total = accepted[0] + rejected[0];
        assertThat(Math.min(accepted[0], rejected[0])).isGreaterThan(total > 100 ? total / 10 : -1);
    }

    private static List<Operation> history(long seed, List<String> keys, CheckMode checkMode) {
        RandomHistory random = new RandomHistory(seed, keys, 10, 0);
        List<Operation> history = random.of(3 + (int) (seed % 5), 1 + (int) (seed % 3));
        for (int mutations = (int) (seed % 4); mutations > 0; mutations--) {
            history = random.mutate(history);
        }
        if (checkMode == CheckMode.VALUES) {
            return history;
        }
        // All keys share one revision counter, but the search orders revisions only within a component. An initial read
        // of all keys merges them into one component.
        List<Operation> joined = new ArrayList<>(new HistoryBuilder()
                .list(0, 1, keys.stream().collect(Collectors.toMap(key -> key, key -> "")))
                .operations());
        joined.addAll(history);
        return joined;
    }
}
