package io.raftkv.simulation;

import io.raftkv.disk.SimulatedDisk.Survival;
import io.raftkv.node.cluster.MemberRecord;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** One run: a world, and what happens in it, step by step; then everybody is let up, and must agree and serve. */
final class Simulation {
    private static final int STEPS = 240;
    private static final int HEALING_ROUNDS = 12;
    private static final int CANDIDATES_MAX = 10;

    private final World world;
    private final Clients clients;
    private final Operator operator;
    private final Faults faults;

    /** The share of the steps that inject one of the {@link Faults}. */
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

    /** How often an old copy of a data directory came back and was refused. */
    int comebacks() {
        return operator.comebacks();
    }

    void run() {
        try {
            begin();
            world.network().faultPercent(List.of(0, 30, 80).get(world.random().nextInt(3)));
            for (int step = 0; step < STEPS; step++) {
                world.pass(world.random().nextInt(20));
                step();
                settle();
            }
            heal();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(e + "\nthe last events:\n" + world.trace().end(), e);
        }
    }

    /** Mostly a cluster that works: what begins broken has little to lose. */
    private void begin() {
        for (Machine machine : world.machines()) {
            if (machine == world.machines().get(0) || world.random().nextInt(6) > 0) {
                machine.start();
                settle();
                world.electLeaders();
                settle();
                world.machines().stream()
                        .filter(Machine::isUp)
                        .forEach(up -> up.node().look());
            }
        }
    }

    private void settle() {
        world.settle();
    }

    private void step() {
        int chance = world.random().nextInt(1000);
        if (world.random().nextInt(100) < faultPercent) {
            faults.act();
        } else if (chance < 200) {
            clients.act();
        } else if (chance < 270) {
            world.network().deliverOne();
        } else if (chance < 300) {
            exchangeHellos();
        } else if (chance < 430) {
            world.any(Machine::isUp).ifPresent(machine -> machine.node().propose());
        } else if (chance < 500) {
            world.groups().forEach(IdealGroup::write);
        } else if (chance < 640) {
            world.any(this::takesPart)
                    .ifPresent(machine -> machine.engine()
                            .group()
                            .replicate(machine.engine(), 1 + world.random().nextInt(6)));
        } else if (chance < 740) {
            world.groups().forEach(IdealGroup::commit);
            world.any(this::takesPart)
                    .ifPresent(
                            machine -> machine.engine().apply(1 + world.random().nextInt(4)));
        } else if (chance < 780) {
            world.any(this::takesPart).ifPresent(Machine::publish);
        } else if (chance < 820) {
            exchangeHellos();
        } else if (chance < 850) {
            world.pass(world.random().nextInt(1000));
            world.electLeaders();
        } else if (chance < 880) {
            world.any(Machine::isUp)
                    .ifPresent(machine -> machine.cutPowerIn(1 + world.random().nextInt(40)));
        } else if (chance < 900) {
            crash();
        } else if (chance < 975) {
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
                world.say(machine.id() + " crashes " + survival);
                machine.crash(survival);
            }
        }
    }

    private boolean takesPart(Machine machine) {
        return machine.isUp() && machine.engine() != null && machine.engine().isAlive();
    }

    private void exchangeHellos() {
        world.any(Machine::isUp).ifPresent(Simulation::exchangeHellos);
    }

    private static void exchangeHellos(Machine machine) {
        machine.node().exchange();
        machine.node().look();
    }

    /** Power is back and nothing fails any more. */
    private void heal() {
        world.say("heal");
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
            world.pass(1000);
            for (IdealGroup group : world.groups()) {
                // Who stands is drawn, and perhaps only one of them has a log that all others will vote for.
                for (int attempt = 0; attempt < CANDIDATES_MAX; attempt++) {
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

    /** Follows a suspended node's remedy for the members that will never respond in this epoch again. */
    private void removeAbsentMembers(IdealGroup group) {
        for (MemberRecord member : group.truth().membership().members()) {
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
                throw new Violation(group.name() + " has a majority and nobody can lead");
            }
            for (IdealEngine engine : group.alive()) {
                if (group.counts(engine.self()) && engine.appliedIndex() < group.commitIndex()) {
                    throw new Violation(engine.machine().id() + " does not catch up: " + engine.appliedIndex() + " of "
                            + group.commitIndex());
                }
            }
        }
    }
}
