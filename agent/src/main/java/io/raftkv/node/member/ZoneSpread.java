package io.raftkv.node.member;

import io.raftkv.api.Quorum;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Finds the swaps that spread voters over zones. Each list has one zone name per member. */
final class ZoneSpread {
    private ZoneSpread() {}

    static String mostCrowded(List<String> voters) {
        return Collections.max(voters, byVoterCount(voters));
    }

    /**
     * Returns the zone of the spare that should take a vote from the most crowded zone. Returns empty unless this swap,
     * together with the swaps that can follow it, lets the cluster survive the loss of more zones.
     */
    static Optional<String> nextSpare(List<String> voters, List<String> spares) {
        List<String> layout = new ArrayList<>(voters);
        List<String> unused = new ArrayList<>(spares);
        List<String> promoted = new ArrayList<>();
        while (!unused.isEmpty()) {
            String from = mostCrowded(layout);
            String to = Collections.min(unused, byVoterCount(layout));
            if (Collections.frequency(layout, from) - Collections.frequency(layout, to) < 2) {
                break;
            }
            layout.set(layout.indexOf(from), to);
            unused.remove(to);
            promoted.add(to);
        }
        Quorum quorum = new Quorum(voters.size());
        boolean improves = quorum.criticalZones(layout).size()
                < quorum.criticalZones(voters).size();
        return improves ? Optional.of(promoted.get(0)) : Optional.empty();
    }

    private static Comparator<String> byVoterCount(List<String> voters) {
        return Comparator.comparingInt(zone -> Collections.frequency(voters, zone));
    }
}
