package io.raftkv.simulation;

import io.raftkv.command.Bytes;
import io.raftkv.command.Condition;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.Mutation;
import io.raftkv.node.KvService;
import io.raftkv.node.ReadConsistency;
import io.raftkv.node.write.RequestTrace;
import io.raftkv.statemachine.StoredValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Sends random puts, deletes, batches, compare-and-set writes and reads to a small set of keys. */
final class Clients {
    private static final int KEYS = 6;
    private static final int VALUE_BYTES_MAX = 900;

    private final World world;
    private int acknowledged;

    Clients(World world) {
        this.world = world;
    }

    int acknowledged() {
        return acknowledged;
    }

    void act() {
        boolean leaderOnly = world.random().nextBoolean();
        world.any(machine -> machine.isUp() && (!leaderOnly || machine.leads())).ifPresent(machine -> {
            if (world.random().nextInt(4) == 0) {
                read(machine);
            } else {
                write(machine);
            }
        });
    }

    private void write(Machine machine) {
        List<Mutation> mutations = new ArrayList<>();
        for (int i = world.random().nextInt(4) == 0 ? 3 : 1; i > 0; i--) {
            mutations.add(
                    world.random().nextInt(4) == 0 ? new Mutation.Delete(key()) : new Mutation.Put(key(), value()));
        }
        List<Condition> conditions = new ArrayList<>();
        if (world.random().nextInt(3) == 0) {
            Bytes key = mutations.get(0).key();
            StoredValue present = machine.keySpace().get(KeyNamespace.DATA, key);
            conditions.add(new Condition.RevisionIs(key, present == null ? 0 : present.revision()));
        }
        machine.node()
                .keyValues()
                .write(conditions, mutations, new RequestTrace())
                .whenComplete((result, failure) -> {
                    if (failure == null) {
                        acknowledged++;
                        world.recordEvent("acknowledged " + result);
                    }
                });
    }

    private void read(Machine machine) {
        KvService service = machine.node().keyValues();
        Bytes key = key();
        boolean stale = world.random().nextBoolean();
        CompletableFuture<Optional<StoredValue>> read =
                service.get(key, stale ? ReadConsistency.STALE : ReadConsistency.LINEARIZABLE, new RequestTrace());
        if (!read.isDone()) {
            throw new Violation(machine.id() + " does not respond to a read");
        }
        if (read.isCompletedExceptionally() || stale) {
            return;
        }
        StoredValue expected = machine.engine().group().oracle().keySpace().get(KeyNamespace.DATA, key);
        if (!read.join().equals(Optional.ofNullable(expected))) {
            throw new Violation(machine.id() + " reads " + read.join() + " for " + key + ", expected " + expected);
        }
    }

    private Bytes key() {
        return Bytes.utf8("key" + world.random().nextInt(KEYS));
    }

    private Bytes value() {
        byte[] value = new byte[world.random().nextInt(VALUE_BYTES_MAX)];
        world.random().nextBytes(value);
        return Bytes.wrap(value);
    }
}
