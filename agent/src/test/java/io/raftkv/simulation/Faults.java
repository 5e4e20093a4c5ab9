package io.raftkv.simulation;

import io.raftkv.node.cluster.NodeIdentity;
import java.util.List;

/** Injects the faults that can mislead a node about its own membership. */
final class Faults {
    private final World world;
    private final Operator operator;

    Faults(World world, Operator operator) {
        this.world = world;
        this.operator = operator;
    }

    void act() {
        switch (world.random().nextInt(12)) {
            case 0 ->
                world.any(Machine::hasRunningEngine)
                        .ifPresent(machine -> machine.engine().isolate());
            case 1, 2 -> freezeLeader();
            case 3, 4 -> world.any(Machine::hasRunningEngine).ifPresent(this::stallDisk);
            case 5 -> world.any(machine -> true).ifPresent(this::serveCopy);
            case 6, 7 -> world.any(machine -> world.machines().size() > 1).ifPresent(this::reuseRemovedHost);
            case 8 -> world.network().stopCopies();
            case 9 -> world.any(Machine::isUp).ifPresent(Machine::restart);
            default -> endEngineFaults();
        }
    }

    /** Ends all faults except those of the disks and the power supply. */
    void end() {
        world.network().faultPercent(0);
        world.network().stopCopies();
        endEngineFaults();
        while (world.network().deliverOne()) {
            world.settle();
        }
    }

    /** A stale node stays isolated, because Raft's guarantees require intact disks. */
    private void endEngineFaults() {
        world.machines().stream()
                .filter(machine ->
                        machine.hasRunningEngine() && !machine.fencing().isStale())
                .forEach(machine -> machine.engine().endFaults());
    }

    /**
     * Isolates the leader. The other nodes elect a new leader and may replace a member, while the frozen leader keeps
     * its role and its outdated member records.
     */
    private void freezeLeader() {
        world.any(Machine::leads).ifPresent(leader -> {
            leader.engine().isolate();
            world.electLeaders();
            if (world.random().nextBoolean()) {
                world.any(machine -> machine != leader).ifPresent(operator::rebuild);
            }
        });
    }

    /** The follower keeps entries only in memory while the leader records its progress, and may then be killed. */
    private void stallDisk(Machine machine) {
        machine.engine().stallDisk();
        world.advanceClock(1000);
        world.electLeaders();
        world.settle();
        if (machine.isUp() && world.random().nextBoolean()) {
            machine.restart();
        }
    }

    private void reuseRemovedHost(Machine host) {
        operator.remove(host.id());
        world.settle();
        serveCopy(host);
        List.copyOf(world.machines()).stream()
                .filter(machine ->
                        machine != host && machine.isUp() && world.random().nextBoolean())
                .forEach(Machine::restart);
    }

    /** Makes a restored copy of the cluster, which has a higher epoch, respond to hellos at the host's URL. */
    private void serveCopy(Machine host) {
        world.any(Machine::isUp).ifPresent(source -> {
            NodeIdentity original = source.node().self();
            world.advanceClock(2000);
            world.network()
                    .serveCopy(
                            host,
                            world.random().nextBoolean() ? host.id() : "copy",
                            original.clusterId().toString(),
                            world.now().getEpochSecond(),
                            world.random().nextInt(4) > 0);
        });
    }
}
