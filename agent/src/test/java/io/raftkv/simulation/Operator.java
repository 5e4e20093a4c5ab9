package io.raftkv.simulation;

import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.node.bootstrap.DataDirectoryReport;
import io.raftkv.node.bootstrap.ForcedRecovery;
import io.raftkv.node.bootstrap.StartRefusedException;
import io.raftkv.node.bootstrap.StoredIdentity;
import io.raftkv.raft.Membership;
import io.raftkv.simulation.World.Backup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Simulates an operator who restores backups, replaces and removes members, forces recovery and restores stale disks.
 */
final class Operator {
    private final World world;
    private final Map<Machine, StaleCopy> staleCopies = new HashMap<>();

    private final Map<Machine, DirectoryImage> images = new HashMap<>();

    private int staleCopiesRefused;

    private record StaleCopy(DirectoryImage files, String instanceId, long bootCounter, Set<String> members) {}

    Operator(World world) {
        this.world = world;
    }

    void act() {
        switch (world.random().nextInt(12)) {
            case 0, 1 -> copyDisk();
            case 2, 3 -> restoreStaleCopy();
            case 4 -> restore();
            case 5 -> replace();
            case 6 -> recover();
            case 7 -> remove();
            case 8 -> copyRunningDisk();
            case 9 -> revertToImage();
            case 10 -> world.any(machine -> true).ifPresent(this::invite);
            default ->
                world.any(Machine::isUp).ifPresent(machine -> {
                    world.recordEvent(machine.id() + " is killed");
                    machine.kill();
                });
        }
    }

    /** Copies a data directory, like {@code cp -a}. A running node is stopped for the copy and then restarted. */
    private void copyDisk() {
        world.any(machine -> !machine.fencing().isStale()).ifPresent(machine -> {
            boolean wasRunning = machine.isUp();
            Set<String> members = wasRunning ? configuredMembers(machine) : Set.of();
            if (wasRunning) {
                machine.kill();
            }
            identity(machine).ifPresent(identity -> {
                staleCopies.put(
                        machine,
                        new StaleCopy(
                                DirectoryImage.of(machine.disk(), machine.data()),
                                identity.instanceId(),
                                identity.bootCounter(),
                                members));
                world.recordEvent(machine.id() + " is copied");
            });
            if (wasRunning) {
                machine.start();
            }
        });
    }

    /** Returns the members that this machine's log is certain to contain. */
    private static Set<String> configuredMembers(Machine machine) {
        Set<String> members = new TreeSet<>();
        if (machine.engine() != null && !machine.engine().group().hasPendingChange()) {
            Membership membership = machine.engine().status().membership();
            membership.voters().forEach(peer -> members.add(peer.host()));
            membership.nonvoters().forEach(peer -> members.add(peer.host()));
        }
        return members;
    }

    /** Restores a stale copy, but only if a running member has recorded a later boot and can therefore detect it. */
    private void restoreStaleCopy() {
        world.any(machine -> staleCopies.containsKey(machine) && recordedBootCounter(machine) > 0)
                .ifPresent(machine -> {
                    StaleCopy copy = staleCopies.get(machine);
                    world.recordEvent(machine.id() + " gets its old disk back");
                    if (machine.isUp()) {
                        machine.kill();
                    }
                    deleteTree(machine, machine.data());
                    copy.files().place(machine.disk(), machine.data());
                    machine.fencing().onDirectoryReplaced(true);
                    machine.knownStale(true);
                    world.network().reliably(() -> restartRepeatedly(machine, copy));
                    staleCopies.remove(machine);
                });
    }

    /** Takes an image of a running host, whose boot counter does not reveal that it is stale. */
    private void copyRunningDisk() {
        world.any(Machine::isUp).ifPresent(machine -> {
            world.recordEvent(machine.id() + " is imaged");
            images.put(machine, DirectoryImage.of(machine.disk(), machine.data()));
        });
    }

    /** Unlike {@link #restoreStaleCopy}, this works whether or not a member can reveal the stale directory. */
    private void revertToImage() {
        world.any(images::containsKey).ifPresent(machine -> {
            world.recordEvent(machine.id() + " is reverted to its image");
            machine.kill();
            deleteTree(machine, machine.data());
            images.remove(machine).place(machine.disk(), machine.data());
            staleCopies.remove(machine);
            machine.fencing().onDirectoryReplaced(true);
            machine.knownStale(false);
            machine.start();
        });
    }

    /**
     * Restarts the node repeatedly, as systemd does. Each start increments the boot counter that revealed the stale
     * copy, so the node must keep refusing to start after its counter has overtaken the value that the members
     * recorded.
     */
    private void restartRepeatedly(Machine machine, StaleCopy copy) {
        long starts = recordedBootCounter(machine) - copy.bootCounter() + 2;
        machine.start();
        if (machine.isUp() && recordedBootCounter(machine) == 0) {
            world.recordEvent(machine.id() + " can no longer be recognized as stale, and gets an empty disk");
            machine.kill();
            deleteTree(machine, machine.data());
            machine.fencing().onDirectoryReplaced(false);
            machine.knownStale(false);
            return;
        }
        for (long i = 1; i < starts && !machine.isUp(); i++) {
            machine.start();
        }
        if (machine.isUp()) {
            throw new Violation(machine.id() + " runs on a stale data directory");
        }
        staleCopiesRefused++;
    }

    /** Returns how often a stale data directory was restored and then refused every start. */
    int staleCopiesRefused() {
        return staleCopiesRefused;
    }

    /**
     * Returns the highest boot counter that a running member has recorded for the copied directory, or 0 if no recorded
     * counter is higher than the copy's.
     */
    private long recordedBootCounter(Machine machine) {
        StaleCopy copy = staleCopies.get(machine);
        if (!copy.files().files().containsKey("raft/identity")) {
            return 0;
        }
        return world.machines().stream()
                .filter(other -> other != machine && other.isUp() && !other.isPowerCut() && other.engine() != null)
                .filter(other ->
                        !world.network().hasCopyAt(other) && other.node().sharesRecords())
                // The copy can only query the members that it knows. A copy of a single-node cluster knows none.
                .filter(other -> copy.members().contains(other.id()) && sharesClusterAndEpoch(copy, other))
                .mapToLong(other -> other.node().bootCounterOf(machine.id(), copy.instanceId()))
                .filter(seen -> seen > copy.bootCounter())
                .max()
                .orElse(0);
    }

    /** Returns whether the copy has the other node's cluster ID and epoch, and the expected boot counter. */
    private static boolean sharesClusterAndEpoch(StaleCopy copy, Machine other) {
        String identity =
                new String(copy.files().files().get("raft/identity"), java.nio.charset.StandardCharsets.UTF_8);
        return identity.contains(other.node().self().clusterId().toString())
                && identity.contains("\"epoch\" : " + other.node().self().epoch() + ",")
                && identity.contains("\"boot_counter\" : " + copy.bootCounter());
    }

    /**
     * Restores a backup on one node, deletes its {@code raft/} directory and bootstraps it. Usually all nodes are
     * stopped first. The other nodes keep their data.
     */
    private void restore() {
        if (world.backups().isEmpty()) {
            return;
        }
        Backup backup =
                world.backups().get(world.random().nextInt(world.backups().size()));
        Optional<Machine> chosen = world.any(machine -> !machine.fencing().isStale());
        if (chosen.isEmpty()) {
            return;
        }
        Machine machine = chosen.get();
        world.recordEvent(machine.id() + " is restored to " + backup.index());
        if (world.random().nextInt(5) > 0) {
            world.machines().stream().filter(Machine::isUp).forEach(Machine::kill);
        } else if (machine.isUp()) {
            machine.kill();
        }
        world.advanceClock(2000);
        Path snapshot = machine.data().resolve("snapshots/snapshot-" + backup.index());
        deleteTree(machine, snapshot);
        backup.files().place(machine.disk(), snapshot);
        deleteTree(machine, machine.data().resolve("raft"));
        if (world.random().nextBoolean()) {
            machine.disk().list(machine.data()).stream()
                    .filter(path -> path.toString().endsWith(".wal"))
                    .forEach(path -> deleteTree(machine, path));
        }
        machine.fencing().onDirectoryReplaced(false);
        world.machines().forEach(other -> other.bootstrap(other == machine));
        machine.start();
    }

    /** Gives a stopped member an empty disk. The node cannot join under its ID until the old member is removed. */
    private void replace() {
        world.any(machine -> !machine.isUp()).ifPresent(machine -> {
            wipe(machine);
            if (world.random().nextBoolean()) {
                machine.start();
            }
            remove(machine.id());
            invite(machine);
        });
    }

    /** Runs {@code raftkvctl replace}, which gives a member a new data directory. */
    void rebuild(Machine machine) {
        machine.kill();
        wipe(machine);
        remove(machine.id());
        invite(machine);
        machine.start();
    }

    private void wipe(Machine machine) {
        world.recordEvent(machine.id() + " gets an empty disk");
        deleteTree(machine, machine.data());
        staleCopies.remove(machine);
        machine.fencing().onDirectoryReplaced(false);
        machine.knownStale(false);
        machine.bootstrap(false);
    }

    private void remove() {
        world.any(machine -> world.machines().size() > 1).ifPresent(machine -> remove(machine.id()));
    }

    void remove(String nodeId) {
        world.groups().forEach(group -> remove(group, nodeId));
    }

    void remove(IdealGroup group, String nodeId) {
        Optional.ofNullable(group.leader()).ifPresent(leader -> {
            boolean removed = leader.serve(node -> node.remove(nodeId)).isPresent();
            world.recordEvent(nodeId + (removed ? " is removed from " : " is not removed from ") + group.name());
        });
    }

    /** Runs {@code raftkvctl join}, which deletes a tombstone. */
    void invite(Machine machine) {
        JoinRequest request = new JoinRequest(
                machine.id(), machine.address().toString(), machine.url(), null, null, null, null, null, null);
        leaders().forEach(leader -> {
            leader.group().oracle().membership().onJoinRequested(request);
            boolean invited = leader.serve(node -> node.join(request)).isPresent();
            world.recordEvent(machine.id() + (invited ? " is invited" : " is not invited"));
        });
    }

    private List<IdealEngine> leaders() {
        return world.groups().stream()
                .map(IdealGroup::leader)
                .filter(leader -> leader != null)
                .toList();
    }

    /** Stops all nodes, and forces one node to become the only voter of a new epoch with its existing data. */
    private void recover() {
        if (world.random().nextInt(3) > 0) {
            return;
        }
        world.machines().stream().filter(Machine::isUp).forEach(Machine::kill);
        world.advanceClock(2000);
        world.any(machine -> !machine.fencing().isStale() && identity(machine).isPresent())
                .ifPresent(machine -> {
                    try {
                        long abandoned = world.random().nextBoolean()
                                ? identity(machine).orElseThrow().highestEpoch()
                                : 0;
                        ForcedRecovery recovery = ForcedRecovery.of(
                                machine.disk(), machine.data(), abandoned, Instant.ofEpochMilli(world.nowMillis()));
                        if (recovery.newEpoch().isPresent()) {
                            recovery.execute();
                            world.recordEvent(machine.id() + " recovers alone");
                        }
                    } catch (StartRefusedException e) {
                        world.recordEvent(machine.id() + " is not recovered");
                    } catch (IOException e) {
                        throw new Violation(machine.id() + " cannot be recovered: " + e);
                    }
                    machine.start();
                });
    }

    private static Optional<StoredIdentity> identity(Machine machine) {
        try {
            return DataDirectoryReport.of(machine.disk(), machine.data()).identity();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static void deleteTree(Machine machine, Path path) {
        try {
            machine.disk().deleteTree(path);
            if (machine.disk().exists(path.getParent())) {
                machine.disk().syncDirectory(path.getParent());
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
