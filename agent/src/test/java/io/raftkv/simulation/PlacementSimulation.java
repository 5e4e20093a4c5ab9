package io.raftkv.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.Placement;
import io.raftkv.api.cluster.PlacementAction;
import io.raftkv.api.cluster.PlacementRecords;
import io.raftkv.api.cluster.PlacementStep;
import io.raftkv.node.SteppedNode;
import io.raftkv.raft.PeerAddress;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs the leader's real placement steps on three or five voters with spares, while machines fail and leaders crash
 * during and after the steps. Once the faults end, the cluster must return to the best layout automatically.
 */
final class PlacementSimulation {
    private static final int ROUNDS = 60;
    private static final int HEALING_ROUNDS = 40;
    private static final long PERIOD_MILLIS = 2_000;
    private static final List<String> ZONES = List.of("a", "b", "c");

    private final World world;
    private final Clients clients;
    private final Consumer<PlacementAction> onInterrupted;
    private final int voterCount;
    private final Map<String, String> zones = new HashMap<>();

    PlacementSimulation(long seed, Consumer<PlacementAction> onInterrupted) {
        this.world = new World(seed, List.of(4, 4, 5, 6, 7));
        this.clients = new Clients(world);
        this.onInterrupted = onInterrupted;
        this.voterCount = world.machines().size() > 5 ? 5 : 3;
    }

    void run() {
        try {
            createCluster();
            for (int round = 0; round < ROUNDS; round++) {
                runRandomEvent();
                advance(world.random().nextInt(1500));
                runPlacementStep(world.random().nextInt(3) == 0);
            }
            world.recordEvent("heal");
            world.machines().forEach(Machine::cancelPowerCut);
            for (int round = 0; round < HEALING_ROUNDS; round++) {
                world.machines().stream().filter(machine -> !machine.isUp()).forEach(Machine::start);
                advance(4 * PERIOD_MILLIS);
                runPlacementStep(false);
            }
            requireBestLayout();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(e + "\nthe last events:\n" + world.trace().tail(), e);
        }
    }

    private void createCluster() {
        for (Machine machine : world.machines()) {
            if (zones.size() >= voterCount) {
                putRecord(PlacementRecords.SPARE + machine.id(), Map.of());
                JoinRequest request = new JoinRequest(
                        machine.id(), machine.address().toString(), machine.url(), null, null, null, null, true, null);
                group().oracle().membership().onJoinRequested(request);
                assertThat(onLeader(node -> node.join(request))).isPresent();
            }
            machine.start();
            advance(0);
            advance(0);
            zones.put(machine.id(), ZONES.get(world.random().nextInt(ZONES.size())));
            putRecord(PlacementRecords.ZONE + machine.id(), new PlacementRecords.Zone(zones.get(machine.id()), null));
        }
        putRecord(PlacementRecords.SWAP_AFTER, new PlacementRecords.SwapAfter(PERIOD_MILLIS));
        putRecord(PlacementRecords.LEADER_ZONE, new PlacementRecords.Zone("a", null));
        world.recordEvent("zones " + zones);
    }

    private void runRandomEvent() {
        // A swap is short, so a random fault would rarely interrupt it.
        onLeader(SteppedNode::placement)
                .flatMap(placement -> placement.flatMap(Placement::unfinishedSwap))
                .filter(swap -> world.random().nextInt(5) == 0)
                .flatMap(swap ->
                        world.any(machine -> machine.isUp() && machine.id().equals(swap.spare())))
                .ifPresent(Machine::kill);
        switch (world.random().nextInt(12)) {
            case 0 ->
                world.any(Machine::isUp).ifPresent(machine -> {
                    world.recordEvent(machine.id() + " is killed");
                    machine.kill();
                });
            case 1, 2, 3 -> world.any(machine -> !machine.isUp()).ifPresent(Machine::start);
            case 4 ->
                world.any(machine -> group().isVoter(machine.address()))
                        .ifPresent(voter -> world.any(machine -> !group().isVoter(machine.address()))
                                .ifPresent(spare -> onLeader(node -> node.swap(voter.id(), spare.id()))));
            default -> {
                clients.act();
                world.machines().stream()
                        .filter(Machine::isUp)
                        .forEach(machine -> machine.node().propose());
            }
        }
        world.settle();
    }

    /** Lets time pass, exchanges hellos, elects a leader and runs its other tasks. */
    private void advance(long millis) {
        world.advanceClock(millis);
        for (Machine machine : world.machines()) {
            if (machine.isUp()) {
                machine.node().exchange();
                machine.node().runMaintenance();
            }
        }
        world.electLeaders();
        group().settle();
        world.settle();
    }

    /** @param crashes whether the leader loses power early in the step, or is killed right after the step */
    private void runPlacementStep(boolean crashes) {
        IdealEngine leader = group().leader();
        if (leader == null) {
            return;
        }
        Machine machine = leader.machine();
        if (crashes) {
            machine.cutPowerIn(1 + world.random().nextInt(8));
        }
        Optional<PlacementAction> action = leader.serve(SteppedNode::place)
                .flatMap(chosen -> chosen)
                .filter(chosen -> !chosen.waits())
                .map(PlacementStep::action)
                // A node reports its step only while it leads.
                .or(() -> Optional.of(PlacementAction.MOVE_LEADER)
                        .filter(any -> group().leader() != null && group().leader() != leader));
        action.ifPresent(taken -> world.recordEvent(machine.id() + " takes the step " + taken));
        if (crashes && action.isPresent()) {
            onInterrupted.accept(action.get());
            if (!machine.isPowerCut()) {
                machine.kill();
            }
        }
        world.settle();
        machine.cancelPowerCut();
        if (crashes && !machine.isUp() && world.random().nextBoolean()) {
            machine.start();
        }
    }

    private void requireBestLayout() {
        List<String> voterZones = group().membership().voters().stream()
                .map(PeerAddress::host)
                .map(zones::get)
                .toList();
        Placement placement = group().leader().machine().node().placement().orElseThrow();
        int spareCount = zones.size() - voterCount;
        if (voterZones.size() != voterCount
                || group().membership().nonvoters().size() != spareCount
                || placement.spares().size() != spareCount
                || placement.unfinishedSwap().isPresent()) {
            throw new Violation("the roles have not settled: " + group().membership() + ", " + placement);
        }
        // The cluster can survive the loss of any zone if no zone needs to hold more than a minority of the voters.
        int minority = voterCount / 2;
        int seats = ZONES.stream()
                .mapToInt(zone -> Math.min(minority, Collections.frequency(zones.values(), zone)))
                .sum();
        if (seats >= voterCount
                && ZONES.stream().anyMatch(zone -> Collections.frequency(voterZones, zone) > minority)) {
            throw new Violation("the voters are not spread: " + voterZones + " of " + zones);
        }
        if (voterZones.contains("a")
                && !zones.get(group().leader().machine().id()).equals("a")) {
            throw new Violation("the leader has not returned to its zone: " + placement);
        }
    }

    private void putRecord(String name, Object value) {
        assertThat(onLeader(node -> node.putRecord(name, value))).isPresent();
    }

    private <T> Optional<T> onLeader(Function<SteppedNode, T> request) {
        return Optional.ofNullable(group().leader()).flatMap(leader -> leader.serve(request));
    }

    private IdealGroup group() {
        return world.groups().iterator().next();
    }
}
