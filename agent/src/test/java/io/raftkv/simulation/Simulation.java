package io.raftkv.simulation;

import io.raftkv.disk.SimulatedDisk.Survival;
import io.raftkv.node.cluster.MemberRecord;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * One simulation run. It executes random steps, ends all faults, and then checks that the members converge and serve.
 */
final class Simulation {
    private static final int STEPS = 240;
    private static final int HEALING_ROUNDS = 12;
    private static final int ELECTION_ATTEMPTS_MAX = 10;

    private final World world;
    private final Clients clients;
    private final Operator operator;
    private final Faults faults;

    /** The percentage of steps that inject one of the {@link Faults}. */
    private final int faultPercent;

    Simulation(long seed) {
        world = new World(seed);
        clients = new Clients(world);
        operator = new Operator(world);
        faults = new Faults(world, operator);
        faultPercent = List.of(0, 2, 5, 10).get(world.random().nextInt(4));
    }

    Trace trace() {
        return world.trace();
    }

    int acknowledged() {
        return clients.acknowledged();
    }

    /** Returns how often a stale data directory was restored and refused. */
    int staleCopiesRefused() {
        return operator.staleCopiesRefused();
    }

    void run() {
        try {
            startCluster();
            world.network().faultPercent(List.of(0, 30, 80).get(world.random().nextInt(3)));
            for (int step = 0; step < STEPS; step++) {
                world.advanceClock(world.random().nextInt(20));
                step();
                settle();
            }
            heal();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(e + "\nthe last events:\n" + world.trace().tail(), e);
        }
    }

    /** Starts most machines, because faults reveal few bugs in a cluster that has never worked. */
    private void startCluster() {
        for (Machine machine : world.machines()) {
            if (machine == world.machines().get(0) || world.random().nextInt(6) > 0) {
                machine.start();
                settle();
                world.electLeaders();
                settle();
                world.machines().stream()
                        .filter(Machine::isUp)
                        .forEach(up -> up.node().runMaintenance());
            }
        }
    }

    private void settle() {
        world.settle();
    }

    private void step() {
        int roll = world.random().nextInt(1000);
        if (world.random().nextInt(100) < faultPercent) {
            faults.act();
        } else if (roll < 200) {
            clients.act();
        } else if (roll < 270) {
            world.network().deliverOne();
        } else if (roll < 300) {
            exchangeHellos();
        } else if (roll < 430) {
            world.any(Machine::isUp).ifPresent(machine -> machine.node().propose());
        } else if (roll < 500) {
            world.groups().forEach(IdealGroup::write);
        } else if (roll < 640) {
            world.any(this::participatesInRaft)
                    .ifPresent(machine -> machine.engine()
                            .group()
                            .replicate(machine.engine(), 1 + world.random().nextInt(6)));
        } else if (roll < 740) {
            world.groups().forEach(IdealGroup::commit);
            world.any(this::participatesInRaft)
                    .ifPresent(
                            machine -> machine.engine().apply(1 + world.random().nextInt(4)));
        } else if (roll < 780) {
            world.any(this::participatesInRaft).ifPresent(Machine::publish);
        } else if (roll < 820) {
            exchangeHellos();
        } else if (roll < 850) {
            world.advanceClock(world.random().nextInt(1000));
            world.electLeaders();
        } else if (roll < 880) {
            world.any(Machine::isUp)
                    .ifPresent(machine -> machine.cutPowerIn(1 + world.random().nextInt(40)));
        } else if (roll < 900) {
            crash();
        } else if (roll < 975) {
            world.any(machine -> !machine.isUp()).ifPresent(machine -> {
                if (world.random().nextInt(6) == 0) {
                    machine.cutPowerIn(1 + world.random().nextInt(60));
                }
                machine.start();
            });
        } else {
            operator.act();
        }
    }

    private void crash() {
        Survival survival = Survival.values()[world.random().nextInt(3)];
        boolean all = world.random().nextInt(3) == 0;
        for (Machine machine : world.machines()) {
            if (machine.isUp()
                    && (all || world.random().nextInt(world.machines().size()) == 0)) {
                world.recordEvent(machine.id() + " crashes " + survival);
                machine.crash(survival);
            }
        }
    }

    private boolean participatesInRaft(Machine machine) {
        return machine.isUp() && machine.engine() != null && machine.engine().isAlive();
    }

    private void exchangeHellos() {
        world.any(Machine::isUp).ifPresent(Simulation::exchangeHellos);
    }

    private static void exchangeHellos(Machine machine) {
        machine.node().exchange();
        machine.node().runMaintenance();
    }

    /** Ends all faults, restarts the machines, and checks that the cluster recovers. */
    private void heal() {
        world.recordEvent("heal");
        world.machines().forEach(Machine::cancelPowerCut);
        faults.end();
        for (int round = 0; round < HEALING_ROUNDS; round++) {
            for (Machine machine : world.machines()) {
                if (!machine.isUp()) {
                    machine.start();
                    settle();
                }
            }
            faults.end();
            world.machines().stream().filter(Machine::isUp).forEach(Simulation::exchangeHellos);
            settle();
            world.advanceClock(1000);
            for (IdealGroup group : world.groups()) {
                // Candidates are chosen at random, and possibly only one has a log that is recent enough to win.
                for (int attempt = 0; attempt < ELECTION_ATTEMPTS_MAX; attempt++) {
                    group.elect();
                }
                group.settle();
            }
            world.runLeaderTasks();
            settle();
            if (round == HEALING_ROUNDS / 2) {
                world.groups().forEach(this::removeAbsentMembers);
                settle();
            }
        }
        requireAgreement();
        world.groups().forEach(this::requireNoHarm);
    }

    /** Removes the members that will never respond in this epoch again, as a suspended node's remedy advises. */
    private void removeAbsentMembers(IdealGroup group) {
        for (MemberRecord member : group.oracle().membership().members()) {
            if (world.runningAt(member.http())
                    .filter(machine -> machine.fencing().isIn(group))
                    .isEmpty()) {
                operator.remove(group, member.nodeId());
            }
        }
    }

    /** Checks that all members with intact data serve, provided that they are a majority. */
    private void requireNoHarm(IdealGroup group) {
        List<Machine> entitled = world.machines().stream()
                .filter(machine -> machine.fencing().isEntitledToServeIn(group))
                .toList();
        if (!group.isMajority(entitled.stream().map(Machine::address).collect(Collectors.toSet()))) {
            return;
        }
        for (Machine machine : entitled) {
            Optional<String> outage = machine.isUp()
                    ? machine.node().gate().rejection().map(Throwable::getMessage)
                    : Optional.of("it is down");
            if (outage.isPresent() || !machine.hasRunningEngine()) {
                throw new Violation("harm: " + machine.id() + " does not serve after the faults: " + outage);
            }
        }
    }

    private void requireAgreement() {
        for (IdealGroup group : world.groups()) {
            if (!group.hasMajority()) {
                continue;
            }
            IdealEngine leader = group.leader();
            if (leader == null) {
                throw new Violation(group.name() + " has a quorum but cannot elect a leader");
            }
            for (IdealEngine engine : group.alive()) {
                if (group.isMember(engine.self()) && engine.appliedIndex() < group.commitIndex()) {
                    throw new Violation(engine.machine().id() + " does not catch up: " + engine.appliedIndex() + " of "
                            + group.commitIndex());
                }
            }
        }
    }
}
