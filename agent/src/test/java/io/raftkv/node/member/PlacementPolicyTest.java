package io.raftkv.node.member;

import static io.raftkv.node.member.PlacementModel.ZONES;
import static io.raftkv.node.member.PlacementModel.has;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.raftkv.api.cluster.PlacementStep;
import io.raftkv.campaign.Campaign;
import io.raftkv.node.member.PlacementModel.Condition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the policy that swaps voters with spares and moves leadership, starting from every assignment of members to
 * three zones, every health condition and every single broken link. The first member is the healthy leader, in zone a.
 * The preferred leader zone is b, so assignments without that zone also cover having no preference.
 */
@Tag("slow")
@Tag("seeded")
final class PlacementPolicyTest {
    /** Allows four swaps of four steps each, and a transfer after each. */
    private static final int STEPS_MAX = 20;

    /** Returns the numbers of voters and spares, and of the members that are unhealthy at once. */
    static Stream<Arguments> sizes() {
        return Stream.of(
                arguments(3, 0, 2), arguments(3, 1, 3), arguments(3, 2, 1), arguments(5, 0, 2), arguments(5, 1, 1));
    }

    static Stream<Arguments> largeSizes() {
        return Stream.of(
                arguments(3, 2, 4),
                arguments(5, 0, 4),
                arguments(5, 1, Campaign.scaled(2, 5)),
                arguments(5, 2, Campaign.scaled(1, 3)));
    }

    @ParameterizedTest
    @MethodSource("largeSizes")
    @Tag("release-processes")
    void shouldAlsoSettleWithMoreMembersAndFaults(int voters, int spares, int unhealthyMax) {
        shouldSettleInTheBestLayoutWithoutLoweringAnyTolerance(voters, spares, unhealthyMax);
    }

    @ParameterizedTest
    @MethodSource("sizes")
    void shouldSettleInTheBestLayoutWithoutLoweringAnyTolerance(int voters, int spares, int unhealthyMax) {
        int members = voters + spares;
        List<List<Condition>> allConditions = sequences(List.of(Condition.values()), members - 1)
                .filter(each -> each.size() - Collections.frequency(each, Condition.HEALTHY) <= unhealthyMax)
                .map(each -> concat(List.of(Condition.HEALTHY), each))
                .toList();
        int[] links = IntStream.range(0, 1 << members)
                .filter(link -> link == 0 || Integer.bitCount(link) == 2)
                .toArray();
        List<String> violations = new ArrayList<>();
        int checked = 0;

        for (List<String> zones : layouts(voters, spares)) {
            for (List<Condition> conditions : allConditions) {
                for (int link : links) {
                    PlacementModel cluster = new PlacementModel(voters, zones, conditions, link, "b");
                    if (2 * Integer.bitCount(cluster.voters() & cluster.working()) > voters) {
                        checked++;
                        settle(cluster)
                                .or(() -> checkLayout(cluster, voters))
                                .ifPresent(problem -> violations.add(problem + ": " + cluster));
                    }
                }
            }
        }

        assertThat(checked).isGreaterThan(100);
        assertThat(violations.stream().sorted().limit(8))
                .as("%d of %d states", violations.size(), checked)
                .isEmpty();
    }

    /** Applies the policy's steps until none is due, and returns the first violation. */
    private static Optional<String> settle(PlacementModel cluster) {
        for (int steps = 0; steps < STEPS_MAX; steps++) {
            Optional<PlacementStep> step =
                    new PlacementPolicy(cluster.observe()).next().filter(next -> !next.waits());
            if (step.isEmpty() && !cluster.isSwapping()) {
                return Optional.empty();
            }
            int nodes = cluster.nodeTolerance();
            List<String> zones = cluster.survivedZones(cluster.voters());
            int mayVote = cluster.voters() | cluster.ready();
            int mayLead = 1 << cluster.leader() | cluster.ready();
            if (step.isPresent()) {
                cluster.apply(step.get());
            } else if (!cluster.reconcile()) {
                return Optional.of("a swap is stuck");
            }
            if (cluster.nodeTolerance() < nodes
                    || !cluster.survivedZones(cluster.voters()).containsAll(zones)) {
                return Optional.of(step + " lowers the tolerance");
            }
            if ((cluster.voters() & ~mayVote) != 0 || !has(mayLead & cluster.voters(), cluster.leader())) {
                return Optional.of(step + " gives a vote or leadership to a member that is not ready");
            }
        }
        return Optional.of("the cluster does not settle");
    }

    private static Optional<String> checkLayout(PlacementModel cluster, int voterCount) {
        int voters = cluster.voters();
        int readySpares = cluster.spares() & cluster.ready();
        int workingVoters = voters & cluster.working();
        if (Integer.bitCount(voters) != voterCount || (voters != workingVoters && readySpares != 0)) {
            return Optional.of("a voter is missing or was not replaced");
        }
        // Only zones are a reason for a swap of working voters. A broken link between two voters is left to the
        // operator.
        for (int layout = 0; layout <= cluster.all(); layout++) {
            if (Integer.bitCount(layout) == voterCount
                    && (layout & ~(workingVoters | readySpares)) == 0
                    && isReachable(cluster, layout)
                    && survivesByZonesAlone(cluster, layout) > survivesByZonesAlone(cluster, voters)) {
                return Optional.of("layout " + Integer.toBinaryString(layout) + " survives the loss of more zones");
            }
        }
        boolean hasCandidate = (cluster.inZone("b") & voters & cluster.ready()) != 0;
        return hasCandidate && cluster.areKnownToBeLinked(workingVoters) && !has(cluster.inZone("b"), cluster.leader())
                ? Optional.of("the leader is outside the preferred zone")
                : Optional.empty();
    }

    /**
     * Returns whether the policy can start moving to the layout. The first voter to leave must be in a zone that has a
     * majority, and the links among all other members must be known to work.
     */
    private static boolean isReachable(PlacementModel cluster, int layout) {
        int crowded = ZONES.stream()
                .mapToInt(zone -> cluster.inZone(zone) & cluster.voters())
                .filter(zone -> 2 * Integer.bitCount(zone) > Integer.bitCount(layout))
                .sum();
        return IntStream.range(0, Integer.bitCount(cluster.all()))
                .filter(first -> has(crowded & ~layout, first))
                .anyMatch(first -> cluster.areKnownToBeLinked((layout | cluster.voters()) & ~(1 << first)));
    }

    private static long survivesByZonesAlone(PlacementModel cluster, int layout) {
        return ZONES.stream()
                .filter(zone -> 2 * Integer.bitCount(layout & ~cluster.inZone(zone)) > Integer.bitCount(layout))
                .count();
    }

    /** Omits the layouts that differ only in the order of the followers, or of the spares. */
    private static List<List<String>> layouts(int voters, int spares) {
        return sorted(voters - 1)
                .flatMap(followers -> sorted(spares).map(others -> concat(concat(List.of("a"), followers), others)))
                .toList();
    }

    private static Stream<List<String>> sorted(int length) {
        return sequences(ZONES, length)
                .filter(zones -> zones.stream().sorted().toList().equals(zones));
    }

    private static <T> Stream<List<T>> sequences(List<T> values, int length) {
        return length == 0
                ? Stream.of(List.of())
                : sequences(values, length - 1)
                        .flatMap(head -> values.stream().map(last -> concat(head, List.of(last))));
    }

    private static <T> List<T> concat(List<T> head, List<T> tail) {
        return Stream.concat(head.stream(), tail.stream()).toList();
    }
}
