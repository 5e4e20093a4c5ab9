package io.raftkv.node.member;

import io.raftkv.api.cluster.Placement;
import io.raftkv.api.cluster.PlacementStep;
import io.raftkv.api.cluster.SwapCause;
import io.raftkv.api.cluster.VoterSwap;
import io.raftkv.node.cluster.MemberIntent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Models a cluster whose faults have lasted longer than any waiting period. Members are numbers, and a set of members,
 * such as a layout of voters, is a bit mask. Fault tolerance is computed by trying every combination of failures.
 */
final class PlacementModel {
    enum Condition {
        HEALTHY,
        DOWN,
        HTTP_CLOSED,
        RAFT_CLOSED,
        DRAINED
    }

    static final List<String> ZONES = List.of("a", "b", "c");

    private final List<String> zones;
    private final List<Condition> conditions;
    private final int brokenLink;
    private final String leaderZone;
    private int leader;
    private int voters;
    private int configured;
    private int spares;
    private VoterSwap swap;

    /** @param brokenLink the two members that cannot reach each other, or 0 */
    PlacementModel(int voterCount, List<String> zones, List<Condition> conditions, int brokenLink, String leaderZone) {
        this.zones = zones;
        this.conditions = conditions;
        this.brokenLink = brokenLink;
        this.leaderZone = leaderZone;
        this.configured = all();
        this.voters = (1 << voterCount) - 1;
        this.spares = all() & ~voters;
    }

    /** Returns the leader's view, which includes only the links that the members can report. */
    PlacementState observe() {
        List<MemberState> members = new ArrayList<>();
        Map<String, String> zonesById = new HashMap<>();
        for (int i = 0; i < zones.size(); i++) {
            int member = i;
            zonesById.put(id(member), zones.get(member));
            MemberHealth health = !has(working(), member)
                    ? MemberHealth.FAILED
                    : switch (conditions.get(member)) {
                        case HTTP_CLOSED -> MemberHealth.UNKNOWN;
                        case DRAINED -> MemberHealth.RESTRICTED;
                        default -> MemberHealth.STABLE;
                    };
            members.add(new MemberState(
                    id(member),
                    has(spares, member) ? MemberIntent.NONVOTER : MemberIntent.VOTER,
                    has(voters, member),
                    has(configured, member),
                    health,
                    Long.MAX_VALUE,
                    member != leader,
                    ids(getsHellos(leader, member) ? where(other -> !getsHellos(member, other)) : 0),
                    0));
        }
        Placement placement = new Placement(zonesById, ids(spares), List.of(), 1000, leaderZone, swap, null, null);
        return new PlacementState(placement, id(leader), members, Optional.empty(), false);
    }

    void apply(PlacementStep step) {
        int from = 1 << Integer.parseInt(step.from());
        int to = 1 << Integer.parseInt(step.to());
        switch (step.action()) {
            case REPLACE_VOTER -> swap = new VoterSwap(step.from(), step.to(), null, false, SwapCause.FAILURE);
            case RESTORE_SPREAD -> swap = new VoterSwap(step.from(), step.to(), null, false, SwapCause.SPREAD);
            case MOVE_LEADER -> leader = Integer.parseInt(step.to());
            case PROMOTE_SPARE -> voters |= to;
            case TAKE_OUT_VOTER -> {
                voters &= ~from;
                configured &= ~from;
                spares = (spares & ~to) | from;
            }
            case FINISH_SWAP, CANCEL_SWAP -> swap = null;
        }
    }

    /** Gives each member its intended role after a swap, and returns whether anything has changed. */
    boolean reconcile() {
        boolean changes = configured != all();
        configured = all();
        voters |= all() & ~spares;
        return changes;
    }

    int leader() {
        return leader;
    }

    int voters() {
        return voters;
    }

    int spares() {
        return spares;
    }

    boolean isSwapping() {
        return swap != null;
    }

    /** Returns the members that have Raft contact with the leader. Any other member already counts as lost. */
    int working() {
        return where(member -> conditions.get(member) != Condition.DOWN
                && conditions.get(member) != Condition.RAFT_CLOSED
                && linked(leader, member));
    }

    int ready() {
        return working() & where(member -> conditions.get(member) == Condition.HEALTHY);
    }

    int inZone(String zone) {
        return where(member -> zones.get(member).equals(zone));
    }

    /** Returns whether hellos prove that every two of these members can communicate. */
    boolean areKnownToBeLinked(int members) {
        return (brokenLink == 0 || (members & brokenLink) != brokenLink)
                && (members & where(member -> conditions.get(member) == Condition.HTTP_CLOSED)) == 0;
    }

    /** Returns the number of voters that may fail, whichever they are, or -1 without a quorum. */
    int nodeTolerance() {
        int working = working();
        int smallestFatalLoss = Integer.MAX_VALUE;
        for (int lost = 0; lost <= all(); lost++) {
            if (!canElect(voters, working & ~lost)) {
                smallestFatalLoss = Math.min(smallestFatalLoss, Integer.bitCount(lost));
            }
        }
        return smallestFatalLoss - 1;
    }

    List<String> survivedZones(int layout) {
        int working = working();
        return ZONES.stream()
                .filter(zone -> canElect(layout, working & ~inZone(zone)))
                .toList();
    }

    private boolean canElect(int layout, int running) {
        for (int candidate = 0; candidate < zones.size(); candidate++) {
            int supporters = layout & running & ~(has(brokenLink, candidate) ? brokenLink & ~(1 << candidate) : 0);
            if (has(supporters, candidate) && 2 * Integer.bitCount(supporters) > Integer.bitCount(layout)) {
                return true;
            }
        }
        return false;
    }

    private boolean getsHellos(int member, int other) {
        return member == other
                || (linked(member, other)
                        && conditions.get(other) != Condition.DOWN
                        && conditions.get(other) != Condition.HTTP_CLOSED);
    }

    private boolean linked(int member, int other) {
        return member == other || brokenLink != (1 << member | 1 << other);
    }

    int all() {
        return (1 << zones.size()) - 1;
    }

    private int where(IntPredicate filter) {
        int members = 0;
        for (int member = 0; member < zones.size(); member++) {
            members |= filter.test(member) ? 1 << member : 0;
        }
        return members;
    }

    private List<String> ids(int members) {
        return IntStream.range(0, zones.size())
                .filter(member -> has(members, member))
                .mapToObj(PlacementModel::id)
                .toList();
    }

    static boolean has(int members, int member) {
        return (members >> member & 1) != 0;
    }

    private static String id(int member) {
        return Integer.toString(member);
    }

    @Override
    public String toString() {
        return "zones %s, conditions %s, broken link %s, preferred zone %s, leader %d, voters %s, swap %s"
                .formatted(zones, conditions, ids(brokenLink), leaderZone, leader, ids(voters), swap);
    }
}
